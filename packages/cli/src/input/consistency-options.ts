// Consistency options shared by the read commands.
import { KvorumError } from "@kvorum/base";
import type { Consistency } from "@kvorum/kv";
import { type Kv, type KvConsistencyLevel, STALENESS_MS_MAX } from "@kvorum/sdk";
import { type Command, Option } from "commander";
import { wholeMsBetween } from "./duration-argument.ts";

export interface ConsistencyOptions {
  readonly consistency: "strong" | "session" | "bounded" | "eventual";
  readonly maxStaleness?: number;
  readonly bookmark?: string;
}

export function addConsistencyOptions<Extended extends Command>(command: Extended): Extended {
  return command
    .addOption(
      new Option("--consistency <level>", "consistency level of the read")
        .choices(["strong", "session", "bounded", "eventual"])
        .default("strong"),
    )
    .addOption(
      new Option("--max-staleness <duration>", "with --consistency bounded: the maximum staleness").argParser(
        wholeMsBetween(0, STALENESS_MS_MAX),
      ),
    )
    .addOption(
      new Option("--bookmark <text>", "with --consistency session: the bookmark from an earlier --json result"),
    );
}

/** @throws KvorumError invalid_argument — an option is missing, or does not apply to the level */
export function levelFrom({ consistency, maxStaleness, bookmark }: ConsistencyOptions): KvConsistencyLevel {
  if (bookmark !== undefined && consistency !== "session") {
    throw new KvorumError("invalid_argument", `--bookmark requires --consistency session, found ${consistency}`);
  }
  if (consistency === "bounded" && maxStaleness !== undefined) {
    return { level: "bounded", maxStalenessMs: maxStaleness };
  }
  if (consistency === "bounded" || maxStaleness !== undefined) {
    throw new KvorumError("invalid_argument", "--consistency bounded and --max-staleness MS must be used together");
  }
  return consistency;
}

/**
 * A command's session: resumes from the given bookmark, else from the shell's, and provides a new one.
 * @throws KvorumError invalid_argument — invalid bookmark
 */
export function sessionOf(kv: Kv, { bookmark }: Pick<ConsistencyOptions, "bookmark">): Kv {
  if (bookmark === undefined) {
    return kv;
  }
  try {
    return kv.session({ bookmark });
  } catch (error) {
    throw new KvorumError("invalid_argument", `--bookmark: ${KvorumError.from(error).message}`, { cause: error });
  }
}

/** For commands that read in batches, without a session. */
export function addBatchConsistencyOptions<Extended extends Command>(command: Extended): Extended {
  return command
    .addOption(
      new Option("--consistency <level>", "consistency level of the reads")
        .choices(["strong", "bounded", "eventual"])
        .default("strong"),
    )
    .addOption(
      new Option("--max-staleness <duration>", "with --consistency bounded: the maximum staleness").argParser(
        wholeMsBetween(0, STALENESS_MS_MAX),
      ),
    );
}

/** The consistency of each batch. @throws KvorumError invalid_argument — as levelFrom */
export function batchConsistencyFrom(options: ConsistencyOptions): Exclude<Consistency, { level: "session" }> {
  const level = levelFrom(options);
  if (level === "session") {
    throw new KvorumError("invalid_argument", "this command has no session to resume: use strong, bounded or eventual");
  }
  return typeof level === "object" ? level : { level };
}
