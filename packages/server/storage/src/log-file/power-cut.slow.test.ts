// A thousand power failures, at any flush: append, compaction, reset, segment rollover, or the recovery from the last one.
import { createLogIndex, createPrng, createTerm, type Prng } from "@kvorum/base";
import type { Entry } from "@kvorum/raft";
import { expect, test } from "vitest";
import { INITIAL_LOG_BASE } from "../log-base.ts";
import { MemoryLogDirectory } from "../memory/log-directory.ts";
import { createTestEntry, createTestHardState } from "../testing/entries.ts";
import type { LogDirectory } from "./log-directory.ts";
import { FileLogStore } from "./log-store.ts";

const CUTS = 1_000;
const SEED = Number(process.env.KVORUM_SEED ?? 20261222);
const FLUSHES_MAX = 15;
/** Small enough to roll over every few appends. */
const OPTIONS = { directory: "a disk without power", fileBytes: 4_000 };
const ENTRY_BYTES_MAX = 1_500;

/** The expected contents of a log. */
interface Expected {
  readonly term: number;
  readonly baseIndex: number;
  readonly entries: readonly Entry[];
}

const EMPTY: Expected = { term: 0, baseIndex: 0, entries: [] };

interface Step {
  readonly after: Expected;
  readonly take: (log: FileLogStore) => Promise<void>;
}

function drawStep(random: Prng, { term, baseIndex, entries }: Expected): Step {
  const draw = random.integer(0, 9);
  if (draw === 0) {
    const base = { ...INITIAL_LOG_BASE, index: createLogIndex(random.integer(0, 100)), term: createTerm(term) };
    return { after: { term, baseIndex: base.index, entries: [] }, take: (log) => log.reset(base, {}) };
  }
  if (draw <= 2) {
    const dropped = random.integer(0, entries.length);
    const through = createLogIndex(baseIndex + dropped);
    return {
      after: { term, baseIndex: through, entries: entries.slice(dropped) },
      take: (log) => log.compact(through),
    };
  }
  const kept = random.integer(Math.max(0, entries.length - 3), entries.length);
  const added = Array.from({ length: random.integer(0, 4) }, (_, i) =>
    createTestEntry({
      index: baseIndex + kept + 1 + i,
      term: term + 1,
      sizeBytes: random.integer(0, ENTRY_BYTES_MAX),
    }),
  );
  return {
    after: { term: term + 1, baseIndex, entries: added.length === 0 ? entries : [...entries.slice(0, kept), ...added] },
    take: (log) => log.append({ hardState: createTestHardState(term + 1, 0), entries: added }),
  };
}

function contentsOf(log: FileLogStore): Expected {
  const entries = log.slice(log.firstIndex, log.lastIndex, Number.MAX_SAFE_INTEGER);
  return { term: log.hardState.term, baseIndex: log.base.index, entries };
}

/** The power fails during the flush of this number, which never completes. */
function openUntilCut(directory: MemoryLogDirectory, flushes: number): { files: LogDirectory; isCut: Promise<"cut"> } {
  const { promise: isCut, resolve } = Promise.withResolvers<"cut">();
  let left = flushes;
  const flush = (): Promise<void> => (--left > 0 ? Promise.resolve() : new Promise(() => resolve("cut")));
  return { files: directory.open({ flush, freeBytes: () => Infinity, assertAlive: () => undefined }), isCut };
}

test("power cuts: no acknowledged write is lost, and unacknowledged ones are atomic", async () => {
  const random = createPrng(SEED).stream("power cuts");
  const directory = new MemoryLogDirectory();
  let [known, possible] = [EMPTY, EMPTY];
  for (let cut = 1; cut <= CUTS; cut++) {
    const { files, isCut } = openUntilCut(directory, random.integer(1, FLUSHES_MAX));
    let log = await Promise.race([FileLogStore.open(files, OPTIONS), isCut]);
    if (log !== "cut") {
      const found = contentsOf(log);
      expect(
        [known, possible],
        `before cut ${cut}; replay: KVORUM_SEED=${SEED} npx vitest run log-file/power-cut`,
      ).toContainEqual(found);
      known = found;
    }
    while (log !== "cut") {
      const step = drawStep(random, known);
      possible = step.after;
      const end = await Promise.race([step.take(log), isCut]);
      known = end === "cut" ? known : step.after;
      log = end === "cut" ? end : log;
    }
    directory.crash(random);
  }
});
