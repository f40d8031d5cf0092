// Lists of regions on the command line: without quotes, and with names in place of codes.
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { isRegionList, parseRegionList, withPlace } from "@kvorum/wan";
import type { Command } from "commander";
import type { CliContext } from "./cli-context.ts";

const LIST_OPTIONS = ["--topology", "--placement"];

/**
 * Joins the words that the shell made of a list without quotes: `--topology us-east-1, eu-west-1`.
 * @param mayBeArguments whether later words may be the command's own arguments. Then only a comma continues the list.
 */
export function joinRegionList(argv: readonly string[], mayBeArguments: boolean): readonly string[] {
  const start = argv.findIndex((word) => word === "--" || LIST_OPTIONS.includes(word)) + 1;
  if (!LIST_OPTIONS.includes(argv[start - 1] ?? "")) {
    return argv;
  }
  const isPastList = (word: string, i: number): boolean =>
    word.startsWith("-") || (mayBeArguments && i > start && !word.startsWith(",") && !argv[i - 1]?.endsWith(","));
  const past = argv.findIndex((word, i) => i >= start && isPastList(word, i));
  const end = past === -1 ? argv.length : past;
  const list = argv.slice(start, end).join(" ");
  return end > start + 1 && isRegionList(list) ? argv.toSpliced(start, end - start, list) : argv;
}

/**
 * Replaces the names in a command's --topology by codes, so that the files and commands that it prints have codes.
 * @throws what parseRegionList throws
 */
export function resolveTopologyOption(context: CliContext, command: Command): void {
  const text: unknown = command.getOptionValue("topology");
  if (typeof text === "string" && isRegionList(text) && !existsSync(resolve(context.directory, text))) {
    command.setOptionValue("topology", chooseRegionCodes(context, text, []));
  }
}

/** The list as codes with commas. Prints them on stderr if it was written otherwise. @throws what parseRegionList throws */
export function chooseRegionCodes({ stderr }: CliContext, list: string, known: readonly string[]): string {
  const codes = parseRegionList(list, known);
  if (codes.join(",") !== list) {
    stderr.write(`Regions: ${codes.map(withPlace).join(", ")}.\n`);
  }
  return codes.join(",");
}
