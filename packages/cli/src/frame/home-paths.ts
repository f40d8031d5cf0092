// A shell expands the tilde of `--data ~/x`, but not that of `--data=~/x`.
import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import type { Command } from "commander";
import type { CliContext } from "./cli-context.ts";

const PATH_PLACEHOLDER = /<(?:dir|directory|file|file or name|path|backup)>$/;
/** The options that give an embedded store's path. They keep a tilde, because `openKv("~/x")` does too. */
const STORE_OPTIONS = ["--embedded", "--data"];
const HOME_PREFIX = /^~(?:\/|$)/;

/** A path that exists as it is written stays, since earlier releases created it, and it may have data. */
export function expandHomePaths({ directory }: CliContext, command: Command): void {
  const literal = command.getOptionValue("embedded") === undefined ? [] : STORE_OPTIONS;
  for (const option of command.options.filter(
    ({ flags, long = "" }) => PATH_PLACEHOLDER.test(flags) && !literal.includes(long),
  )) {
    const path: unknown = command.getOptionValue(option.attributeName());
    if (typeof path === "string" && HOME_PREFIX.test(path) && !existsSync(resolve(directory, path))) {
      command.setOptionValue(option.attributeName(), join(homedir(), path.slice(1)));
    }
  }
}
