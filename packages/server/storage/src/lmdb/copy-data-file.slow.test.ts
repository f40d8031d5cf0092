import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { DirectoryCapacity } from "../disk/directory-capacity.ts";
import { volumeOf } from "../disk/volume.ts";
import { COPY_STEP_BYTES } from "../limits.ts";
import { createTemporaryDirectory } from "../testing/temporary-directory.ts";
import { StateEnvironment } from "./state-environment.ts";

const VALUE_BYTES = 100_000;
const ROWS = Math.ceil((2.5 * COPY_STEP_BYTES) / VALUE_BYTES);
const ALL = { start: Uint8Array.of(0), end: Uint8Array.of(2), limit: ROWS + 1, reverse: false };

function openIn(directory: string): Promise<StateEnvironment> {
  mkdirSync(directory, { recursive: true });
  const capacity = new DirectoryCapacity(volumeOf(directory));
  return StateEnvironment.open({ directory, capacity, onCorrupt: () => undefined });
}

function overwrite(state: StateEnvironment, round: number): void {
  state.transact(() => {
    for (let row = 0; row < ROWS; row++) {
      state.put("records", Uint8Array.of(1, row >> 8, row), new Uint8Array(VALUE_BYTES).fill(round));
    }
  });
  state.commit();
}

test("copyTo: has the rows that were committed at its start, although all are overwritten meanwhile", async () => {
  await using directory = await createTemporaryDirectory();
  const state = await openIn(join(directory.path, "state"));
  overwrite(state, 1);
  mkdirSync(join(directory.path, "copy"));
  const copied = state.copyTo(join(directory.path, "copy"));
  // Without a read transaction, LMDB would reuse the first round's pages by the third.
  for (let round = 2; round <= 5; round++) {
    overwrite(state, round);
    await setImmediate();
  }
  await copied;
  await state.close();

  const copy = await openIn(join(directory.path, "copy"));
  const rounds = copy.range("records", ALL).map(([, value]) => value.at(-1));
  await copy.close();
  expect(rounds).toEqual(Array.from({ length: ROWS }, () => 1));
});
