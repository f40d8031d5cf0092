// Reads declarations from TypeScript sources, without their implementations.
//
// TypeDoc and API Extractor need the compiler API of TypeScript 6 or earlier, which TypeScript 7 does not have.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { type Class, type Comment, type Declaration, parseSync, type Span, type Statement } from "oxc-parser";
import { mustExist } from "../../packages/core/base/src/index.ts";

export interface Declared {
  /** The name in its own module; an export may rename it. */
  readonly name: string;
  readonly path: string;
  /** The docstring and the signature. */
  readonly text: string;
}

/** A name in a module. `from` is an import specifier, or null for the module that mentions the name. */
interface Reference {
  readonly from: string | null;
  readonly name: string;
}

interface Module {
  readonly text: string;
  readonly comments: readonly Comment[];
  /** `start` is that of the whole statement, where the docstring ends. */
  readonly declarations: { readonly name: string; readonly declaration: Declaration; readonly start: number }[];
  readonly imports: Map<string, Reference>;
  readonly exports: Map<string, Reference>;
}

export class DeclarationReader {
  readonly #modules = new Map<string, Module>();

  exportedNames(path: string): readonly string[] {
    return [...this.#load(path).exports.keys()];
  }

  findExport(path: string, name: string): Declared | undefined {
    // KvU64 is exported through an alias, under the name of its class.
    return this.find(path, name) ?? this.#follow(path, this.#load(path).exports.get(name));
  }

  /** Finds what a name means in a module. Globals and the names of other libraries are not found. */
  find(path: string, name: string): Declared | undefined {
    const module = this.#load(path);
    const texts = module.declarations
      .filter((entry) => entry.name === name)
      .map(({ start, declaration }) => docstringAt(module, start) + signatureOf(module, declaration));
    return texts.length > 0
      ? { name, path, text: this.#withoutHelpers(path, texts.join("\n")) }
      : this.#follow(path, module.imports.get(name));
  }

  /** Replaces a branded type by its base, and the type of a list's elements by their values. */
  #withoutHelpers(path: string, text: string): string {
    const valuesOf = (list: string): string =>
      mustExist(
        this.find(path, list)
          ?.text.split("=")
          .at(-1)
          ?.match(/"[^"]*"/g) ?? undefined,
        list,
      ).join(" | ");
    return text
      .replace(/\bBrand<(\w+), "\w+">/g, "$1")
      .replace(/\(typeof ([A-Z_]+)\)\[number\]/g, (_, list: string) => valuesOf(list));
  }

  #follow(path: string, reference: Reference | undefined): Declared | undefined {
    if (reference?.from === null) {
      return this.find(path, reference.name);
    }
    return reference !== undefined && /^(?:\.|@kvorum\/)/.test(reference.from)
      ? this.findExport(createRequire(path).resolve(reference.from), reference.name)
      : undefined;
  }

  #load(path: string): Module {
    return this.#modules.getOrInsertComputed(path, () => parseModule(path));
  }
}

function parseModule(path: string): Module {
  const text = readFileSync(path, "utf8");
  const { program, comments } = parseSync(path, text);
  const module: Module = { text, comments, declarations: [], imports: new Map(), exports: new Map() };
  const sourceOf = ({ start, end }: Span): string => text.slice(start, end);
  for (const statement of program.body) {
    if (statement.type === "ImportDeclaration") {
      for (const specifier of statement.specifiers.filter((entry) => entry.type === "ImportSpecifier")) {
        module.imports.set(specifier.local.name, { from: statement.source.value, name: sourceOf(specifier.imported) });
      }
    } else if (statement.type === "ExportNamedDeclaration") {
      for (const { local, exported } of statement.specifiers) {
        module.exports.set(sourceOf(exported), { from: statement.source?.value ?? null, name: sourceOf(local) });
      }
    }
    const declaration = findDeclaration(statement);
    const id = declaration?.type === "VariableDeclaration" ? declaration.declarations[0]?.id : declaration?.id;
    if (declaration && id?.type === "Identifier") {
      module.declarations.push({ name: id.name, declaration, start: statement.start });
    }
  }
  return module;
}

function findDeclaration(statement: Statement): Declaration | null {
  if (statement.type === "ExportNamedDeclaration") {
    return statement.declaration;
  }
  return "id" in statement && statement.type !== "TSNamespaceExportDeclaration" ? statement : null;
}

function signatureOf(module: Module, declaration: Declaration): string {
  const upTo = (end: number): string => module.text.slice(declaration.start, end).replace(/\s*=?\s*$/, "");
  if (declaration.type === "FunctionDeclaration" && declaration.body) {
    return `${upTo(declaration.body.start)};`;
  }
  if (declaration.type === "VariableDeclaration") {
    // Without a type annotation, the value is what says the type.
    const { id, init } = declaration.declarations[0] ?? {};
    return init && id?.typeAnnotation ? `${upTo(init.start)};` : upTo(declaration.end);
  }
  if (declaration.type === "ClassDeclaration") {
    return `${upTo(declaration.body.start)} {\n${membersOf(module, declaration).join("")}}`;
  }
  // A property of an interface can be tagged as internal too.
  return upTo(declaration.end).replace(/^ *\/\*\* @internal .*\n.*;\n/gm, "");
}

/** The public members. Callers see neither the implementation of an overloaded method, nor what is tagged as internal. */
function membersOf(module: Module, { body }: Class): readonly string[] {
  return body.body.flatMap((member, index) => {
    if (!("key" in member) || member.key.type === "PrivateIdentifier" || member.accessibility) {
      return [];
    }
    const implementation = member.value && "body" in member.value ? member.value.body : null;
    const previous = body.body[index - 1];
    const followsOverload = previous?.type === "MethodDefinition" && previous.value.body === null;
    const docstring = docstringAt(module, member.start);
    if ((implementation && followsOverload) || docstring.includes("@internal")) {
      return [];
    }
    const end = implementation && "start" in implementation ? implementation.start : member.end;
    const signature = module.text.slice(member.start, end).replace(/[\s;]*$/, ";");
    return [`  ${docstring}${docstring === "" ? "" : "  "}${signature}\n`];
  });
}

/** Line comments may stand between a docstring and its declaration. */
function docstringAt({ text, comments }: Module, start: number): string {
  const comment = comments.findLast(({ end, type }) => end <= start && type === "Block");
  const isAttached = comment?.value.startsWith("*") && /^(?:\s|\/\/.*\n)*$/.test(text.slice(comment.end, start));
  return comment && isAttached ? `${text.slice(comment.start, comment.end)}\n` : "";
}
