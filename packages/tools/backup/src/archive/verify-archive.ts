// Reads every object of an archive, and finds those that are missing or damaged.
import { KvorumError } from "@kvorum/base";
import { decodeHeader } from "../file/backup-format.ts";
import { ARCHIVE_REQUESTS_IN_FLIGHT } from "../limits.ts";
import type { ObjectStore } from "../stores/object-store.ts";
import { readObject, readSegment } from "./archive-format.ts";
import { decodePart, headerNameOf, partNamesOf, readBase } from "./base.ts";
import { findHoleAfter, rangesOf, readHistories } from "./catalog.ts";

export interface Verification {
  readonly objects: number;
  readonly problems: readonly string[];
}

/** @throws KvorumError — the store's error, other than for a missing object */
export async function verifyArchive(store: ObjectStore, signal: AbortSignal): Promise<Verification> {
  const histories = await readHistories(store);
  const problems = histories.flatMap(rangesOf).flatMap((range) => findHoleAfter(range) ?? []);
  const passes = async (read: Promise<unknown>): Promise<boolean> => {
    try {
      await read;
      return true;
    } catch (error) {
      if (!(error instanceof KvorumError && error.code === "data_corrupt")) {
        throw error;
      }
      problems.push(error.message);
      return false;
    }
  };
  const bases = histories.flatMap((history) => history.bases);
  for (const base of bases) {
    if (!(await passes(drain(readBase(store, base), signal)))) {
      // Reading stops at the first problem, so look for the others.
      await passes(readObject(store, headerNameOf(base), decodeHeader));
      for (const name of partNamesOf(base)) {
        await passes(readObject(store, name, decodePart));
      }
    }
  }
  const segments = histories.flatMap((history) => history.segments);
  for (let i = 0; i < segments.length; i += ARCHIVE_REQUESTS_IN_FLIGHT) {
    signal.throwIfAborted();
    await Promise.all(
      segments.slice(i, i + ARCHIVE_REQUESTS_IN_FLIGHT).map((segment) => passes(readSegment(store, segment))),
    );
  }
  if (histories.flatMap(rangesOf).length === 0) {
    problems.push(`${store.location} has no complete base, so nothing can be restored`);
  }
  return {
    objects: bases.reduce((sum, { parts }) => sum + parts + 1, segments.length),
    problems: [...new Set(problems)],
  };
}

async function drain(chunks: AsyncIterable<unknown>, signal: AbortSignal): Promise<void> {
  for await (const _chunk of chunks) {
    signal.throwIfAborted();
  }
}
