// Measurements of which the minimum counts: the links are constant, and machine load only adds time.
import type { NodeTraces } from "@kvorum/protocol";
import { FAR, MIDDLE } from "./links.ts";

export class Measurements {
  readonly #smallestMs = new Map<string, number>();

  get smallestMs(): ReadonlyMap<string, number> {
    return this.#smallestMs;
  }

  async time(figure: string, work: () => unknown): Promise<void> {
    const startMs = performance.now();
    await work();
    this.add(figure, performance.now() - startMs);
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

  add(figure: string, tookMs: number): void {
    this.#smallestMs.set(figure, Math.min(tookMs, this.#smallestMs.get(figure) ?? Number.POSITIVE_INFINITY));
  }
}

export interface Difference {
  readonly figure: string;
  readonly relayedMs: number;
  readonly emulatedMs: number;
  /** The difference between the larger and the smaller value, relative to the smaller. */
  readonly difference: number;
}

export function differencesOf(measured: {
  readonly relayed: Measurements;
  readonly emulated: Measurements;
}): readonly Difference[] {
  return [...measured.relayed.smallestMs].map(([figure, relayedMs]) => {
    const emulatedMs = measured.emulated.smallestMs.get(figure) ?? Number.NaN;
    const difference = Math.max(relayedMs, emulatedMs) / Math.min(relayedMs, emulatedMs) - 1;
    return { figure, relayedMs: Math.round(relayedMs), emulatedMs: Math.round(emulatedMs), difference };
  });
}
