// Operation latencies since the last sample, by region and kind.
import { medianOf } from "@kvorum/measurements";
import type { OperationKind, Sample } from "../protocol/update.ts";

export class Latencies {
  readonly #byKind = new Map<
    string,
    { readonly region: string; readonly operation: OperationKind; tookMs: number[] }
  >();

  note(region: string, operation: OperationKind, tookMs: number): void {
    const name = `${operation} ${region}`;
    const known = this.#byKind.get(name);
    if (known === undefined) {
      this.#byKind.set(name, { region, operation, tookMs: [tookMs] });
    } else {
      known.tookMs.push(tookMs);
    }
  }

  take(): Sample["latencies"] {
    const taken = [...this.#byKind.values()].map(({ region, operation, tookMs }) => ({
      region,
      operation,
      count: tookMs.length,
      medianMs: medianOf(tookMs) ?? 0,
    }));
    this.#byKind.clear();
    return taken;
  }
}
