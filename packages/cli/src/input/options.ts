// Options that several commands share, and the checks of their values.
import { SEEDS_MAX } from "@kvorum/simulator/limits";
import { InvalidArgumentError, Option } from "commander";
import { OPERATION_TIMEOUT_MS, OPERATION_TIMEOUT_MS_MAX, TRANSFER_TIMEOUT_MS } from "../limits.ts";
import { wholeMsBetween } from "./duration-argument.ts";

export function jsonOption(): Option {
  return new Option("--json", "print the result as JSON");
}

export function clusterOption(): Option {
  return new Option(
    "--cluster <dir>",
    "the directory that `kvorum up` printed, `compose` for Docker Compose, or a JSON cluster file (default: the newest cluster started here)",
  );
}

export function timeoutOption(): Option {
  return new Option("--timeout <duration>", "timeout of the operation")
    .default(OPERATION_TIMEOUT_MS)
    .argParser(wholeMsBetween(1, OPERATION_TIMEOUT_MS_MAX));
}

/** The per-operation timeout of a command that makes many reads or writes. */
export function transferTimeoutOption(): Option {
  return new Option("--timeout <duration>", "timeout of each read or write")
    .default(TRANSFER_TIMEOUT_MS)
    .argParser(wholeMsBetween(1, OPERATION_TIMEOUT_MS_MAX));
}

export function regionOption(): Option {
  return new Option("--region <region>", "the client's region (default: the primary region)");
}

export function databaseOption(): Option {
  return new Option(
    "--database <name>",
    "the database to use, created by its first write (default: the unnamed database)",
  );
}

export function seedOption(): Option {
  return new Option("--seed <number>", "random seed of the run").argParser(integerBetween(0, Number.MAX_SAFE_INTEGER));
}

const SEED_RANGE = /^(\d{1,15})\.\.(\d{1,15})$/;

/** Every seed of a range, both ends included. */
export interface SeedRange {
  readonly first: number;
  readonly last: number;
}

export function seedsOption(description: string): Option {
  return new Option("--seeds <range>", description).argParser((text: string): SeedRange => {
    const match = SEED_RANGE.exec(text);
    const [first, last] = [Number(match?.[1]), Number(match?.[2])];
    if (match === null || first > last) {
      throw new InvalidArgumentError("expected a range such as 1..200.");
    }
    if (last - first >= SEEDS_MAX) {
      throw new InvalidArgumentError(`expected at most ${SEEDS_MAX} seeds, found ${last - first + 1}.`);
    }
    return { first, last };
  });
}

/** A parser for an option that may be repeated. */
export function collect(text: string, before: readonly string[] = []): readonly string[] {
  return [...before, text];
}

/** A parser of whole numbers for commander; anything else is a usage error. */
export function integerBetween(low: number, high: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (!/^-?\d+$/.test(text) || value < low || value > high) {
      throw new InvalidArgumentError(`expected a whole number in ${low}..${high}.`);
    }
    return value;
  };
}

/** As integerBetween, fractions allowed. */
export function numberBetween(low: number, high: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (text.trim() === "" || !(value >= low && value <= high)) {
      throw new InvalidArgumentError(`expected a number in ${low}..${high}.`);
    }
    return value;
  };
}

/** Examples for a command's help; each line is a runnable command. */
export function examplesText(...lines: readonly string[]): string {
  return `\nExamples:\n${lines.map((line) => `  $ ${line}`).join("\n")}\n`;
}
