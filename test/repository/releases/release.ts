// The manual and the examples of an earlier release, from git history, and the outcomes that the release itself gave.
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type Page, pagesOf } from "../docs/manual.ts";
import type { ManualRules } from "../docs/page-rules.ts";
import type { Step } from "../docs/page-steps.ts";
import { REPOSITORY_DIRECTORY } from "../tidy/source-files.ts";
import type { Fields } from "./json-fields.ts";

export const RELEASES = [
  { version: "0.8.0", commit: "09c7feb" },
  { version: "0.9.0", commit: "797c451b" },
  { version: "0.10.0", commit: "be0c5b94" },
] as const;

export interface Release {
  readonly directory: string;
  readonly rules: ManualRules;
  /** The last two are made from the examples and the scenario files. */
  readonly pages: readonly Page[];
}

export interface Outcome {
  readonly page: string;
  /** The position among the page's steps. */
  readonly step: number;
  readonly command: string;
  readonly exitCode: number | null;
  readonly fields?: Fields;
}

const RULES_FILE = "test/repository/docs/page-rules.ts";
const INSTALLED_EXAMPLES = /(?:node_modules|\$\(npm root\))\/kvorum\/examples/g;

/** Undefined if the history lacks the commit, as that of a shallow clone does. */
export async function extractRelease(commit: string, parent: string): Promise<Release | undefined> {
  const options = { cwd: REPOSITORY_DIRECTORY };
  if (spawnSync("git", ["cat-file", "-e", commit], options).status !== 0) {
    return undefined;
  }
  const directory = join(parent, commit);
  const paths = ["package.json", "README.md", "docs", ":!docs/images", "examples", "proto", "scenarios", RULES_FILE];
  mkdirSync(directory);
  execFileSync("git", ["archive", "--output", `${directory}.tar`, commit, "--", ...paths], options);
  execFileSync("tar", ["-xf", `${directory}.tar`, "-C", directory]);
  // A reader copied the examples of that release, not today's.
  const read = (path: string): string =>
    readFileSync(join(directory, path), "utf8").replace(INSTALLED_EXAMPLES, join(directory, "examples"));
  writeFileSync(join(directory, RULES_FILE), read(RULES_FILE));
  const rules: ManualRules = await import(pathToFileURL(join(directory, RULES_FILE)).href);
  const files = globSync(["README.md", "docs/**/*.md"], { cwd: directory }).map((path) => ({ path, text: read(path) }));
  return { directory, rules, pages: [...pagesOf(files, rules), ...programsOf(directory, read("examples/README.md"))] };
}

export function readRecording(version: string): readonly Outcome[] {
  const text = existsSync(recordingFileOf(version)) ? readFileSync(recordingFileOf(version), "utf8") : "";
  return text.match(/.+/g)?.map((line) => JSON.parse(line)) ?? [];
}

/** Replaces the outcomes of one page. */
export function saveRecording(version: string, page: string, outcomes: readonly Outcome[]): void {
  const all = [...readRecording(version).filter((outcome) => outcome.page !== page), ...outcomes];
  const lines = all.toSorted((a, b) => a.page.localeCompare(b.page, "en")).map((outcome) => JSON.stringify(outcome));
  writeFileSync(recordingFileOf(version), `${lines.join("\n")}\n`);
}

function recordingFileOf(version: string): string {
  return join(import.meta.dirname, "recordings", `${version}.ndjson`);
}

function programsOf(directory: string, readme: string): readonly Page[] {
  const stepOf = (command: string, sample = ""): Step => ({ kind: "command", command, sample });
  const names = readme.match(/(?<=^## )[\w-]+(?=:)/gm) ?? [];
  const examples = [
    stepOf(`cp -r "${directory}/examples" .`),
    ...names
      .flatMap((name) => [`node examples/run.ts ${name}`, `node examples/run.ts ${name} --emulated`])
      .map((command) => stepOf(command)),
    stepOf("cd examples/notes"),
    stepOf("kvorum races races.ts", "Race: …"),
  ];
  const scenarios = [`cp -r "${directory}/scenarios" .`, "kvorum scenario check scenarios/*.yaml scenarios/*.ts"];
  return [
    { path: "examples", steps: examples, skipped: [] },
    { path: "scenarios", steps: scenarios.map((command) => stepOf(command)), skipped: [] },
  ];
}
