// Whether a script's sources are written for Deno, in a project whose manifest does not say so. It reads them, and evaluates none.
import { readFileSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";

const COMMENT = /^\s*\/\*[\s\S]*?\*\/|(?:^|\s)\/\/.*/gm;
const SPECIFIER = /\b(?:from|import)\s*\(?\s*["']([^"'\n]+)["']/g;
const DENO_SPECIFIER = /^(?!npm:kvorum\b)(?:jsr|npm|https?):/;
/** Node has the KV API and cron. Most capitalized names are types. */
const DENO_API = /(?<![\w."'`])Deno\.(?!openKv\b|cron\b)(?:[a-z]\w*|Command)\b/;
/** A module that tests for Deno also runs without it. */
const DENO_TEST = /typeof Deno\b|["']Deno["'] in |globalThis\.Deno\b|versions\.deno\b|\bDeno\.\w+(?:\?\.| &&)/;

export function needsDeno(script: string): boolean {
  const files = new Set([script]);
  for (const file of files) {
    const source = statSync(file, { throwIfNoEntry: false })?.isFile() ? readFileSync(file, "utf8") : "";
    const code = source.replace(COMMENT, "");
    const specifiers = [...code.matchAll(SPECIFIER)].map(([, specifier = ""]) => specifier);
    if (!DENO_TEST.test(code) && (DENO_API.test(code) || specifiers.some((it) => DENO_SPECIFIER.test(it)))) {
      return true;
    }
    for (const specifier of specifiers.filter((it) => /^\.\.?\/.*\.[cm]?[jt]sx?$/.test(it))) {
      files.add(resolve(dirname(file), specifier));
    }
  }
  return false;
}
