// Extracts shard results from files or standard input.
import { createReadStream } from "node:fs";
import { resolve } from "node:path";
import { KvorumError } from "@kvorum/base";
import { linesOf, readUtf8 } from "../data/read-utf8.ts";
import { type FoundShard, findShardResult } from "./shard-result.ts";

/** The name of standard input among files. */
export const STANDARD_INPUT = "-";

/** @throws KvorumError invalid_argument — a file cannot be read, or a result in it is damaged */
export async function readShards(folder: string, files: readonly string[]): Promise<readonly FoundShard[]> {
  if (files.includes(STANDARD_INPUT) && process.stdin.isTTY) {
    throw new KvorumError("invalid_argument", "--merge needs files, or the shards' output piped into it");
  }
  const found: (readonly FoundShard[])[] = [];
  for (const file of files) {
    const isPiped = file === STANDARD_INPUT;
    const source = isPiped ? process.stdin : createReadStream(resolve(folder, file));
    found.push(await shardsIn(source, isPiped ? "standard input" : file));
  }
  return found.flat();
}

async function shardsIn(source: AsyncIterable<Uint8Array>, name: string): Promise<readonly FoundShard[]> {
  const shards: FoundShard[] = [];
  let lineNumber = 0;
  try {
    for await (const line of linesOf(readUtf8(source, name))) {
      lineNumber += 1;
      const shard = findShardResult({ line, place: `${name}:${lineNumber}` });
      if (shard !== undefined) {
        shards.push(shard);
      }
    }
  } catch (cause) {
    if (cause instanceof KvorumError) {
      throw cause;
    }
    throw new KvorumError("invalid_argument", `${name} cannot be read: ${KvorumError.from(cause).message}`, { cause });
  }
  return shards;
}
