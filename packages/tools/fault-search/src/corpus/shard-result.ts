// The output of `kvorum sim --shard --json`: one line that can be extracted from a log.

import { KvorumError } from "@kvorum/base";
import { parseJson } from "@kvorum/wan";
import { z } from "zod";
import { SEEDS_MAX } from "../limits.ts";
import { corpusSchema } from "./corpus.ts";
import { traceHashSchema } from "./seed-summary.ts";
import { countSeeds, seedsOfShard } from "./shard.ts";

const FORMAT_VERSION = 1;
const BEGINNING = '{"kvorumShard":';

/** What all shards of one range have in common. */
const corpusSummarySchema = z.object({
  seeds: z.object({ first: z.int().min(0), last: z.int().min(0) }),
  shards: z.int().min(1).max(SEEDS_MAX),
  minutes: z.number(),
  topology: z.string().nullable(),
  commit: z.string(),
  /** Of the range's first seed, which every shard runs. Distinguishes code and topologies that share a name. */
  firstTraceHash: traceHashSchema,
});
export type CorpusSummary = Readonly<z.output<typeof corpusSummarySchema>>;

const shardResultSchema = z.object({
  kvorumShard: z.literal(FORMAT_VERSION),
  index: z.int().min(0),
  whole: corpusSummarySchema,
  corpus: corpusSchema,
});
export type ShardResult = Readonly<z.output<typeof shardResultSchema>>;

export interface FoundShard extends ShardResult {
  /** File and line. */
  readonly place: string;
}

/** Its JSON begins with what `findShardResult` looks for. */
export function createShardResult(result: Omit<ShardResult, "kvorumShard">): ShardResult {
  return { kvorumShard: FORMAT_VERSION, ...result };
}

/**
 * Parses the result at the end of a line, which may be prefixed by a pod name or a timestamp.
 * @throws KvorumError invalid_argument — the result is malformed
 */
export function findShardResult({
  line,
  place,
}: {
  readonly line: string;
  readonly place: string;
}): FoundShard | undefined {
  const start = line.indexOf(BEGINNING);
  if (start === -1) {
    return undefined;
  }
  const refusal = (why: string) =>
    new KvorumError("invalid_argument", `${place}: a shard's result cannot be read: ${why}`, {
      remedy: "remove that line, and rerun its shard with this release",
    });
  const result = parseJson(line.slice(start), shardResultSchema, (reason) => {
    throw refusal(reason);
  });
  const { index, whole, corpus } = result;
  if (!coversItsSeeds(result)) {
    throw refusal(`${corpus.runs} runs are not shard ${index}/${whole.shards} of ${countSeeds(whole.seeds)} seeds`);
  }
  return { ...result, place };
}

function coversItsSeeds({ index, whole: { seeds, shards }, corpus }: ShardResult): boolean {
  const exists = index < shards && shards <= countSeeds(seeds);
  return exists && corpus.runs === countSeeds(seedsOfShard(seeds, { index, count: shards }));
}
