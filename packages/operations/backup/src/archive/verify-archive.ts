// Reads every object of an archive, and finds those that are missing or damaged.
import type { KvorumError } from "@kvorum/base";
import { decodeHeader } from "../file/backup-format.ts";
import { ARCHIVE_VERIFY_PASSES_MAX } from "../limits.ts";
import type { ObjectStore } from "../stores/object-store.ts";
import { fetchSegments, isDamage, readObject } from "./archive-format.ts";
import { type Base, decodePart, headerNameOf, partNamesOf, verifyBase } from "./base.ts";
import { type History, readHistories } from "./catalog.ts";
import { findDivergence } from "./divergence.ts";
import { findHoles, mainRangesOf } from "./ranges.ts";

export interface Verification {
  readonly objects: number;
  readonly problems: readonly string[];
}

/**
 * An archiver may merge or expire objects meanwhile, so problems count only if the next listing has them too.
 * @throws KvorumError — the store's error, other than for a missing object
 */
export async function verifyArchive(store: ObjectStore, signal: AbortSignal): Promise<Verification> {
  /** Of every base and segment that has been read. */
  const damage = new Map<string, readonly KvorumError[]>();
  let previous = new Set<string>();
  for (let pass = 1; ; pass++) {
    const histories = await readHistories(store);
    const bases = histories.flatMap((history) => history.bases);
    const segments = histories.flatMap((history) => history.segments);
    for (const base of bases.filter(({ name }) => !damage.has(name))) {
      damage.set(base.name, await damageOfBase(store, base, signal));
    }
    for await (const { segment, decode } of fetchSegments(
      store,
      segments.filter(({ name }) => !damage.has(name)),
    )) {
      signal.throwIfAborted();
      damage.set(segment.name, await damageOf(decode));
    }
    const problems = [
      ...histories.flatMap(findHoles),
      ...histories.flatMap((history) => findDivergence(history) ?? []),
      ...new Set([...bases, ...segments].flatMap(({ name }) => damage.get(name) ?? []).map(({ message }) => message)),
      ...findUnrestorable(store, histories),
    ];
    if (problems.every((problem) => previous.has(problem)) || pass === ARCHIVE_VERIFY_PASSES_MAX) {
      return { objects: bases.reduce((sum, { parts }) => sum + parts + 1, segments.length), problems };
    }
    previous = new Set(problems);
  }
}

function findUnrestorable({ location }: ObjectStore, histories: readonly History[]): readonly string[] {
  const names = histories
    .filter((history) => mainRangesOf(history).length === 0)
    .map(({ name }) => `${name} in ${location}`);
  return (histories.length === 0 ? [location] : names).map(
    (name) => `${name} has no complete base, so it cannot be restored`,
  );
}

async function damageOfBase(store: ObjectStore, base: Base, signal: AbortSignal): Promise<readonly KvorumError[]> {
  const found = await damageOf(() => verifyBase(store, base, signal));
  if (found.length > 0) {
    // Reading stops at the first problem, so look for the others.
    found.push(...(await damageOf(() => readObject(store, headerNameOf(base), decodeHeader))));
    for (const name of partNamesOf(base)) {
      found.push(...(await damageOf(() => readObject(store, name, decodePart))));
    }
  }
  return found;
}

async function damageOf(read: () => unknown): Promise<KvorumError[]> {
  try {
    await read();
    return [];
  } catch (error) {
    if (!isDamage(error)) {
      throw error;
    }
    return [error];
  }
}
