// Measurements of which the minimum counts: the links are constant, and machine load only adds time.
import type { NodeTraces } from "@kvorum/protocol";
import { expect } from "vitest";
import type { Distance } from "./distant-cluster.ts";
import { FAR, MIDDLE } from "./links.ts";

/** A busy machine needs more rounds to get one undisturbed sample of each metric. */
const ROUNDS_MAX = 12;

export class Measurements {
  readonly #smallestMs = new Map<string, number>();

  get smallestMs(): ReadonlyMap<string, number> {
    return this.#smallestMs;
  }

  async time(metric: string, work: () => unknown): Promise<void> {
    const startMs = performance.now();
    await work();
    this.add(metric, performance.now() - startMs);
  }

  /** Records the time from commit until entries are visible in learner regions. */
  addLags(nodes: readonly NodeTraces[]): void {
    const committedAtMs = new Map(
      nodes
        .flatMap(({ traces }) => traces.map(({ index, committedAtMs }) => [index, committedAtMs] as const))
        .filter(([, atMs]) => atMs !== null),
    );
    for (const { region, traces } of nodes.filter(({ region }) => region === MIDDLE || region === FAR)) {
      for (const { index, appliedAtMs } of traces) {
        const sinceMs = committedAtMs.get(index);
        if (appliedAtMs !== null && sinceMs !== undefined && sinceMs !== null) {
          this.add(`lag in ${region}`, appliedAtMs - sinceMs);
        }
      }
    }
  }

  add(metric: string, tookMs: number): void {
    this.#smallestMs.set(metric, Math.min(tookMs, this.#smallestMs.get(metric) ?? Number.POSITIVE_INFINITY));
  }
}

/** Measures both kinds of links in interleaved rounds, and requires each metric to agree within a share of the smaller value. */
export async function expectAlike(
  { roundsMin, differenceMax }: { readonly roundsMin: number; readonly differenceMax: number },
  measure: (distance: Distance, measurements: Measurements) => Promise<void>,
): Promise<void> {
  const measured = { relayed: new Measurements(), emulated: new Measurements() };
  // A metric that one kind lacks has the difference NaN, which must not pass.
  const unlike = (): readonly Difference[] =>
    differencesOf(measured).filter(({ difference }) => !(difference <= differenceMax));
  for (let round = 1; round <= roundsMin || (round <= ROUNDS_MAX && unlike().length > 0); round++) {
    await measure("emulated", measured.emulated);
    await measure("relayed", measured.relayed);
  }
  console.table(differencesOf(measured));
  expect(unlike()).toEqual([]);
}

interface Difference {
  readonly metric: string;
  readonly relayedMs: number;
  readonly emulatedMs: number;
  /** The difference between the larger and the smaller value, relative to the smaller. */
  readonly difference: number;
}

function differencesOf(measured: {
  readonly relayed: Measurements;
  readonly emulated: Measurements;
}): readonly Difference[] {
  const metrics = new Set([...measured.relayed.smallestMs.keys(), ...measured.emulated.smallestMs.keys()]);
  return [...metrics].map((metric) => {
    const relayedMs = measured.relayed.smallestMs.get(metric) ?? Number.NaN;
    const emulatedMs = measured.emulated.smallestMs.get(metric) ?? Number.NaN;
    const difference = Math.max(relayedMs, emulatedMs) / Math.min(relayedMs, emulatedMs) - 1;
    return { metric, relayedMs: Math.round(relayedMs), emulatedMs: Math.round(emulatedMs), difference };
  });
}
