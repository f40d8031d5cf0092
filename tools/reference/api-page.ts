// The reference of the public API: the declaration of everything that an entry point exports, without implementations.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { type Class, type Comment, type Declaration, parseSync, type Span } from "oxc-parser";
import { code, page } from "./markdown.ts";

const ENTRY_POINTS = {
  kvorum: "index.ts",
  "kvorum/testing": "testing.ts",
  "kvorum/testcontainers": "testcontainers.ts",
  "kvorum/scenario": "scenario.ts",
};

interface Module {
  readonly text: string;
  readonly comments: readonly Comment[];
  /** By exported name: its declarations (several for overloads), or where it is re-exported from. */
  readonly exports: ReadonlyMap<string, readonly Export[]>;
}

type Export =
  | { readonly kind: "declared"; readonly declaration: Declaration; readonly start: number }
  | { readonly kind: "forwarded"; readonly from: string; readonly name: string };

export function apiPage(): string {
  const modules = new Map<string, Module>();
  const load = (path: string): Module => {
    const module = modules.get(path) ?? parseModule(path);
    modules.set(path, module);
    return module;
  };
  const declarationOf = (path: string, name: string): string => {
    const module = load(path);
    const found = module.exports.get(name);
    if (found === undefined) {
      throw new Error(`${path} has no export ${name} that the reference can follow`);
    }
    const texts = found.map((entry) =>
      entry.kind === "forwarded"
        ? declarationOf(createRequire(path).resolve(entry.from), entry.name)
        : docstringAt(module, entry.start) + signatureOf(module, entry.declaration),
    );
    return texts.join("\n");
  };
  return page("API", [
    "The exports of each entry point. `kvorum/register` and `kvorum/testing/register` export nothing: importing one " +
      "[replaces `Deno.openKv`](../guides/runtimes.md#replace-denoopenkv). For an introduction see [Use the SDK](../guides/use-the-sdk.md).",
    ...Object.entries(ENTRY_POINTS).flatMap(([entryPoint, file]) => {
      const path = join(import.meta.dirname, "../../packages/kvorum/src", file);
      return [
        `## ${code(entryPoint)}`,
        ...[...load(path).exports.keys()].sort().flatMap((name) => [`### ${name}`, blockOf(declarationOf(path, name))]),
      ];
    }),
  ]);
}

/** A type that is derived from the scenario schema has no readable declaration. */
function blockOf(declaration: string): string {
  const [, summary] = /^\/\*\* (.*) \*\/\ntype \w+ = .*\bz\.(?:input|output)</.exec(declaration) ?? [];
  return summary === undefined
    ? `\`\`\`\`ts\n${declaration}\n\`\`\`\``
    : `${summary} The type follows the fields of a [scenario file](scenario-file.md).`;
}

function parseModule(path: string): Module {
  const text = readFileSync(path, "utf8");
  const { program, comments } = parseSync(path, text);
  const exports = new Map<string, Export[]>();
  const imports = new Map<string, string>();
  const classes = new Map<string, Export>();
  const add = (name: string, entry: Export): void => void exports.set(name, [...(exports.get(name) ?? []), entry]);
  const sourceOf = ({ start, end }: Span): string => text.slice(start, end);
  for (const statement of program.body) {
    if (statement.type === "ImportDeclaration") {
      for (const { local } of statement.specifiers) {
        imports.set(local.name, statement.source.value);
      }
    } else if (statement.type === "ClassDeclaration" && statement.id) {
      // KvU64 is exported through an alias, under the name of its class.
      classes.set(statement.id.name, { kind: "declared", declaration: statement, start: statement.start });
    } else if (statement.type === "ExportNamedDeclaration") {
      const { declaration, start, specifiers, source } = statement;
      const id = declaration?.type === "VariableDeclaration" ? declaration.declarations[0]?.id : declaration?.id;
      if (declaration && id) {
        add(id.type === "Identifier" ? id.name : sourceOf(id), { kind: "declared", declaration, start });
      }
      for (const { local, exported } of specifiers) {
        const from = source?.value ?? imports.get(sourceOf(local));
        const ownClass = classes.get(sourceOf(exported));
        if (from !== undefined) {
          add(sourceOf(exported), { kind: "forwarded", from, name: sourceOf(local) });
        } else if (ownClass !== undefined) {
          add(sourceOf(exported), ownClass);
        }
      }
    }
  }
  return { text, comments, exports };
}

function signatureOf(module: Module, declaration: Declaration): string {
  const upTo = (end: number): string => module.text.slice(declaration.start, end).replace(/\s*=?\s*$/, "");
  if (declaration.type === "FunctionDeclaration" && declaration.body) {
    return `${upTo(declaration.body.start)};`;
  }
  if (declaration.type === "VariableDeclaration") {
    const init = declaration.declarations[0]?.init;
    return init && init.type !== "Literal" ? `${upTo(init.start)};` : upTo(declaration.end);
  }
  if (declaration.type === "ClassDeclaration") {
    return `${upTo(declaration.body.start)} {\n${membersOf(module, declaration).join("")}}`;
  }
  return upTo(declaration.end);
}

function membersOf(module: Module, { body }: Class): readonly string[] {
  return body.body.flatMap((member) => {
    if (!("key" in member) || member.key.type === "PrivateIdentifier" || member.accessibility) {
      return [];
    }
    const implementation = member.value && "body" in member.value ? member.value.body : null;
    const end = implementation && "start" in implementation ? implementation.start : member.end;
    const signature = module.text.slice(member.start, end).replace(/[\s;]*$/, ";");
    const docstring = docstringAt(module, member.start);
    return [`  ${docstring}${docstring === "" ? "" : "  "}${signature}\n`];
  });
}

function docstringAt({ text, comments }: Module, start: number): string {
  const comment = comments.findLast(({ end }) => end <= start);
  const isAttached = comment?.value.startsWith("*") && text.slice(comment.end, start).trim() === "";
  return comment && isAttached ? `${text.slice(comment.start, comment.end)}\n` : "";
}
