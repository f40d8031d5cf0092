// Keeps a file with a token or a private key out of commits.
import { existsSync } from "node:fs";
import { appendFile, mkdir, readFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";

/**
 * Adds a rule for this file or pattern alone to the .gitignore beside it, unless that has the rule or ignores the whole directory. The directory
 * may hold the user's files and rules too. Call it before writing the file.
 */
export async function ignoreInGit(path: string): Promise<void> {
  const rulesPath = join(dirname(path), ".gitignore");
  const rule = `/${basename(path)}`;
  await mkdir(dirname(path), { recursive: true });
  const rules = existsSync(rulesPath) ? await readFile(rulesPath, "utf8") : "";
  if (!rules.split(/\r?\n/).some((line) => line === "*" || line === rule)) {
    await appendFile(rulesPath, `${rules === "" || rules.endsWith("\n") ? "" : "\n"}${rule}\n`);
  }
}
