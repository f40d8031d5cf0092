// Keeps a file out of commits.
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { writeToFile } from "../disk/write-to-file.ts";

/** Call it before writing the file. */
export function ignoreFileInGit(path: string): void {
  ignorePatternInGit(dirname(path), `/${basename(path).replaceAll(/[\\*?[ ]/g, "\\$&")}`);
}

/** Adds a rule to the directory's .gitignore, unless that has the rule or ignores everything. The user's own rules stay. */
export function ignorePatternInGit(directory: string, rule: string): void {
  const rulesPath = join(directory, ".gitignore");
  mkdirSync(directory, { recursive: true });
  const rules = existsSync(rulesPath) ? readFileSync(rulesPath, "utf8") : "";
  if (!rules.split(/\r?\n/).some((line) => line === "*" || line === rule)) {
    writeToFile(rulesPath, `${rules === "" || rules.endsWith("\n") ? "" : "\n"}${rule}\n`, { flag: "a" });
  }
}
