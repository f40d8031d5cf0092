// The sources of the repository, as the tidy tests read them.
import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";

export const REPOSITORY_DIRECTORY: string = join(import.meta.dirname, "../../..");

export interface SourceFile {
  /** From the root of the repository, with slashes. */
  readonly path: string;
  readonly text: string;
}

/** Directories without hand-written files. */
const SKIPPED_DIRECTORIES = new Set([
  "node_modules",
  ".git",
  ".turbo",
  ".kvorum",
  "reports",
  "gen",
  "dist",
  "coverage",
]);

/**
 * Every file below `directory` whose path the filter takes.
 * @throws Error — there is none: a check without a subject must not pass
 */
export function mustReadFiles(directory: string, isWanted: (path: string) => boolean): readonly SourceFile[] {
  const files = walk(join(REPOSITORY_DIRECTORY, directory))
    .map((file) => ({ file, path: relative(REPOSITORY_DIRECTORY, file).replaceAll("\\", "/") }))
    .filter(({ path }) => isWanted(path))
    .map(({ file, path }) => ({ path, text: readFileSync(file, "utf8") }));
  if (files.length === 0) {
    throw new Error(`nothing to check below ${directory}`);
  }
  return files;
}

function walk(directory: string): readonly string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) {
      return SKIPPED_DIRECTORIES.has(entry.name) ? [] : walk(path);
    }
    return entry.isFile() ? [path] : [];
  });
}

/**
 * One line per finding, which names its file.
 * @throws Error — there are no files
 */
export function findings(
  files: readonly SourceFile[],
  find: (file: SourceFile) => readonly string[],
): readonly string[] {
  if (files.length === 0) {
    throw new Error("nothing to check");
  }
  return files.flatMap((file) => find(file).map((finding) => `${file.path}: ${finding}`));
}

/** A test, or a helper that only tests import. */
export function isTestPath(path: string): boolean {
  return /\.test\.tsx?$/.test(path) || /\/src\/(?:.+\/)?testing\//.test(path);
}

const FROM_CLAUSE =
  /^(?:import|export)\s+(?:type\s+)?(?:[\w$]+\s*,?\s*)?(?:\{[^}]*\}|\*(?:\s+as\s+[\w$]+)?)?\s*from\s+"([^"]+)"/gm;
const BARE_IMPORT = /^import\s+"([^"]+)"/gm;
const DYNAMIC_IMPORT = /\bimport(?:\.meta\.resolve)?\(\s*"([^"]+)"/g;

/** Every module that a source names in an import, an export-from, import() or import.meta.resolve(). */
export function importsOf(text: string): readonly string[] {
  return [FROM_CLAUSE, BARE_IMPORT, DYNAMIC_IMPORT].flatMap((pattern) =>
    [...text.matchAll(pattern)].map((match) => match[1] ?? ""),
  );
}

const COMMENT_OR_STRING = /\/\*[\s\S]*?\*\/|\/\/[^\n]*|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|`(?:[^`\\]|\\.)*`/g;

/** The source without comments and string contents. */
export function codeOf(text: string): string {
  return text.replace(COMMENT_OR_STRING, (match) => (match.startsWith("/") ? " " : '""'));
}
