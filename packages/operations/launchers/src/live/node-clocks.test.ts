// The oracle is the true offset of each imitated node.
import { createPrng, parseDatacenterId, times } from "@kvorum/base";
import type { NodeStatus } from "@kvorum/protocol";
import { expect, test } from "vitest";
import { NodeClocks } from "./node-clocks.ts";

const HOUR_MS = 3_600_000;
const SEEDS = Array.from({ length: 10 }, (_, i) => i + 1);

function setUp(seed: number, offsetsMs: number[], { driftShare = 0, wallOffsetMs = 0, isOneMachine = true } = {}) {
  const random = createPrng(seed);
  let nowMs = 0;
  // One message in five meets a busy process.
  const travel = () => {
    nowMs += 0.1 + random.float() * (random.float() < 0.2 ? 80 : 1);
  };
  const clocks = new NodeClocks({ nowMs: () => nowMs, wallMs: () => Math.floor(1e12 + nowMs) }, { isOneMachine });
  return offsetsMs.map((_, i) => {
    const id = parseDatacenterId(`dc-${i}`);
    const trueMs = () => (offsetsMs[i] ?? 0) + driftShare * nowMs;
    const getStatus = async () => {
      travel();
      const runtime = { monotonicAtMs: nowMs + trueMs(), wallAtMs: Math.floor(1e12 + nowMs + wallOffsetMs) };
      travel();
      return { runtime } as NodeStatus;
    };
    const measure = () => clocks.measure(id, { getStatus });
    const poll = async () => {
      nowMs += 50;
      await clocks.track(id, getStatus, (it) => it.runtime);
      const clock = await measure();
      expect(Math.abs(clock.monotonicMs - trueMs())).toBeLessThanOrEqual(clock.errorMs);
      return clock;
    };
    return { measure, poll };
  });
}

async function pollAll(nodes: ReturnType<typeof setUp>, rounds: number) {
  for (const node of times(rounds, () => nodes).flat()) {
    await node.poll();
  }
  return await Promise.all(nodes.map((node) => node.measure()));
}

test.for(SEEDS)("NodeClocks: this process's own clock gets no offset and no error (%i)", async (seed) => {
  const exact = { monotonicMs: 0, wallMs: 0, errorMs: 0, isShared: true };
  expect(await pollAll(setUp(seed, [0, 0]), 20)).toEqual([exact, exact]);
});

test.for(SEEDS)(
  "NodeClocks: the nodes of a virtual machine get one offset from the first call on (%i)",
  async (seed) => {
    const nodes = setUp(
      seed,
      times(7, () => -72 * HOUR_MS),
      { wallOffsetMs: 2 * HOUR_MS },
    );
    const found = await Promise.all(nodes.map((node) => node.measure()));
    expect(new Set(found.map((it) => it.monotonicMs)).size).toBe(1);
    expect((await pollAll(nodes, 5))[0]).toMatchObject({ isShared: true, wallMs: expect.closeTo(2 * HOUR_MS, -1) });
  },
);

test.for(SEEDS)("NodeClocks: follows a clock that drifts, and then jumps (%i)", async (seed) => {
  const offsetsMs = [HOUR_MS, HOUR_MS];
  const nodes = setUp(seed, offsetsMs, { driftShare: 80e-6 });
  expect((await pollAll(nodes, 200))[0]?.errorMs).toBeLessThan(1);
  offsetsMs.fill(-7 * HOUR_MS);
  expect((await pollAll(nodes, 2)).map((it) => it.isShared)).toEqual([true, true]);
});

test("NodeClocks: containers with a clock each, and separate hosts, share no offset", async () => {
  for (const nodes of [setUp(1, [HOUR_MS, HOUR_MS + 900]), setUp(1, [HOUR_MS, HOUR_MS], { isOneMachine: false })]) {
    expect((await pollAll(nodes, 5)).map((it) => it.isShared)).toEqual([false, false]);
  }
});
