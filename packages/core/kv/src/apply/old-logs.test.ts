// Logs of earlier cluster versions replay to the state that they had. The digests were computed by release 0.11.0, so neither they nor
// the generated log may change.
import { createPrng, createWallMs } from "@kvorum/base";
import { encodeKey } from "@kvorum/keyspace";
import { expect, test } from "vitest";
import type { Command, Delivery, Enqueue } from "../operations/command.ts";
import { TestMachine } from "../testing/machine.ts";

const STEPS = 400;
const SWEEP: Command = { kind: "sweep" };
const ISOLATING_SWEEP: Command = { kind: "sweep", leaseRule: "isolate" };

test("old logs: leases that expired before cluster version 7, in it, or in both give the released digests", () => {
  expect(replay(() => SWEEP)).toBe("55b6e263");
  expect(replay(() => ISOLATING_SWEEP)).toBe("dd7837a5");
  expect(replay((step) => (step < STEPS / 2 ? SWEEP : ISOLATING_SWEEP))).toBe("dc7843d8");
});

function replay(sweepOf: (step: number) => Command): string {
  const kv = new TestMachine();
  const random = createPrng(1, "old log");
  const held: Delivery[] = [];
  const some = () => held.slice(-6).filter(() => random.float() < 0.3);
  for (let step = 0; step < STEPS; step++) {
    const atMs = step * 3_000;
    if (step % 10 === 0) {
      kv.commitAt(atMs, { enqueues: [message(step), message(step + 1, { backoffMs: [700, 9_000] })] });
    }
    held.push(...kv.takeAt(atMs, random.integer(1, 4)));
    // Long periods without a keep-alive let a message reach the limit of expired leases.
    if (step % 200 < 100) {
      kv.keepAt(atMs, ...some());
      kv.finishAt(atMs, random.float() < 0.5, ...some().slice(1));
    }
    kv.applyAt(atMs, sweepOf(step));
  }
  return kv.machine.digest;
}

function message(payload: number, fields: Partial<Enqueue> = {}): Enqueue {
  const keysIfUndelivered = [encodeKey(["lost"])];
  return { payload: Uint8Array.of(payload), deliverAtMs: createWallMs(0), keysIfUndelivered, backoffMs: [], ...fields };
}
