// The nodes' measurements per phase: collected and reset at each boundary.

import type { ClusterNode } from "@kvorum/cluster";
import type { NodeMeasurements } from "@kvorum/protocol";

export interface MeasurementWindow {
  /** The phase that it covers. */
  readonly phase: string;
  readonly measurements: readonly NodeMeasurements[];
}

export class MeasurementWindows {
  readonly #nodes: readonly ClusterNode[];
  readonly #windows: MeasurementWindow[] = [];

  constructor(nodes: readonly ClusterNode[]) {
    this.#nodes = nodes;
  }

  get all(): readonly MeasurementWindow[] {
    return this.#windows;
  }

  /** Discards the measurements so far. */
  async reset(): Promise<void> {
    await takeFigures(this.#nodes);
  }

  /** Assigns the measurements since the last call to this phase. */
  async close(phase: string): Promise<void> {
    this.#windows.push({ phase, measurements: await takeFigures(this.#nodes) });
  }
}

/** Skips a node that does not respond: its measurements are lost, or collected later. */
async function takeFigures(nodes: readonly ClusterNode[]): Promise<readonly NodeMeasurements[]> {
  const taken = await Promise.allSettled(nodes.map((node) => node.takeFigures({ reset: true })));
  return taken.flatMap((result) => (result.status === "fulfilled" ? [result.value] : []));
}
