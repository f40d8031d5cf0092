// The TypeScript samples of the manual as files, so that they can be type-checked against an installed package.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { mustReadFiles } from "../../repository/tidy/source-files.ts";

/** What samples take from their surroundings. Everything of kvorum has its real type; other libraries have none. */
const CONTEXT = {
  "context.d.ts": `
declare module "vitest";
declare module "@deno/kv";
declare const Deno: any;
declare const kv: import("kvorum").Kv;
declare const openKv: typeof import("kvorum").openKv;
declare const KvorumContainer: typeof import("kvorum/testcontainers").KvorumContainer;
declare function assert(condition: unknown): void;
declare function book(kv: import("kvorum").Kv, name: string): Promise<boolean>;
declare function ship(message: unknown): void;
interface Note { id: string; text: string; likes: number }
`,
  "main.ts": "export {};",
  "routes.ts": "export declare function handle(request: Request): Promise<Response>;",
  "notes.ts": `
export async function addNote(_text: string): Promise<void> {}
export async function listNotes(): Promise<string[]> { return []; }
`,
};

/** A block that quotes a file of examples/ depends on its neighbors there, and is run by that example's tests. */
const SAMPLE = /(?<!<!-- examples\/\S+ -->\n+)^```ts\n(.*?)^```$/gms;

const COMPILER_OPTIONS = {
  strict: true,
  noEmit: true,
  target: "esnext",
  module: "esnext",
  moduleResolution: "bundler",
  moduleDetection: "force",
  allowImportingTsExtensions: true,
  skipLibCheck: true,
  types: ["node"],
};

/** Writes a TypeScript project with one module per sample, and returns the number of samples. */
export function writeDocSamples(directory: string): number {
  const samples = mustReadFiles("docs", (path) => path.endsWith(".md")).flatMap(({ path, text }) =>
    [...text.matchAll(SAMPLE)].map(
      ([, sample = ""], index) => [`${path.replaceAll("/", "-")}.${index + 1}.ts`, sample] as const,
    ),
  );
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, "tsconfig.json"), JSON.stringify({ compilerOptions: COMPILER_OPTIONS }));
  for (const [name, text] of [...samples, ...Object.entries(CONTEXT)]) {
    writeFileSync(join(directory, name), text);
  }
  return samples.length;
}
