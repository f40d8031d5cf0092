// A shard is one of the nearly equal parts of a seed range. Shards are numbered from 0, like the pods of an indexed
// Job.
import { KvorumError } from "@kvorum/base";
import { InvalidArgumentError } from "commander";
import type { SeedRange } from "../input/options.ts";

export interface Shard {
  /** Invariant: 0 ≤ index < count. */
  readonly index: number;
  readonly count: number;
}

/** A parser of `3/200` for commander. */
export function parseShard(text: string): Shard {
  const match = /^(\d{1,15})\/(\d{1,15})$/.exec(text);
  const [index, count] = [Number(match?.[1]), Number(match?.[2])];
  if (match === null || index >= count) {
    throw new InvalidArgumentError("expected INDEX/COUNT, counted from 0: of four shards 0/4 to 3/4.");
  }
  return { index, count };
}

/** How many seeds a range has. */
export function countSeeds({ first, last }: SeedRange): number {
  return last - first + 1;
}

/** @throws KvorumError invalid_argument — more shards than seeds */
export function seedsOfShard(seeds: SeedRange, { index, count }: Shard): SeedRange {
  const total = countSeeds(seeds);
  if (count > total) {
    throw new KvorumError(
      "invalid_argument",
      `--shard: expected at most as many shards as seeds (${total}), found ${count}`,
    );
  }
  const startOf = (shard: number): number => seeds.first + Math.floor((total * shard) / count);
  return { first: startOf(index), last: startOf(index + 1) - 1 };
}
