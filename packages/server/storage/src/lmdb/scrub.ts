// Reads a whole state in small steps. Reading a row verifies its checksum, so this finds corruption that no client has hit yet.
import { join } from "node:path";
import { isStateCorrupt, type StateRow } from "@kvorum/replica";
import { nextIteration } from "@kvorum/runtime";
import { DirectoryCapacity } from "../disk/directory-capacity.ts";
import { volumeOf } from "../disk/volume.ts";
import { SCAN_STEP_BYTES } from "../limits.ts";
import { type RowPosition, snapshotRows } from "../snapshot-rows.ts";
import { DATA_FILE, isCutShort } from "./data-file.ts";
import { RowCount } from "./row-count.ts";
import { StateEnvironment } from "./state-environment.ts";

/** Reads the next rows of a state that may change between calls; empty at the end. @throws KvorumError data_corrupt */
export type ReadRows = (after: RowPosition | null) => readonly StateRow[];

/** One step per event loop iteration. It holds no read transaction in between, so the file does not grow meanwhile. */
export async function forAllRows(readRows: ReadRows, visit?: (rows: readonly StateRow[]) => void): Promise<void> {
  for (let after: RowPosition | null = null; ;) {
    const rows = readRows(after);
    visit?.(rows);
    after = rows.at(-1) ?? null;
    if (after === null) {
      return;
    }
    await nextIteration();
  }
}

/** Verifies a state that no store has open. */
export async function isStateIntact(directory: string): Promise<boolean> {
  if (isCutShort(join(directory, DATA_FILE))) {
    return false;
  }
  try {
    const capacity = new DirectoryCapacity(volumeOf(directory));
    const environment = await StateEnvironment.open({ directory, capacity, onCorrupt: () => undefined });
    const count = new RowCount(environment);
    const readRows: ReadRows = (after) => count.add(after, snapshotRows(environment, after, SCAN_STEP_BYTES));
    await forAllRows(readRows).finally(() => environment.close());
    return true;
  } catch (error) {
    if (isStateCorrupt(error)) {
      return false;
    }
    throw error;
  }
}

/** The background scrub: one step per call, with a pause after each pass. */
export class PacedScrub {
  readonly #readRows: ReadRows;
  readonly #pauseSteps: number;
  #after: RowPosition | null = null;
  #pauseStepsLeft = 0;

  constructor(readRows: ReadRows, pauseSteps: number) {
    this.#readRows = readRows;
    this.#pauseSteps = pauseSteps;
  }

  /** @throws KvorumError data_corrupt */
  step(): void {
    if (this.#pauseStepsLeft > 0) {
      this.#pauseStepsLeft -= 1;
      return;
    }
    this.#after = this.#readRows(this.#after).at(-1) ?? null;
    this.#pauseStepsLeft = this.#after === null ? this.#pauseSteps : 0;
  }
}
