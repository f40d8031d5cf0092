import { createPrng } from "@kvorum/base";
import { expect, test } from "vitest";
import { createLinkFlow, type LinkConditions, LinkModel } from "./link-model.ts";

const ATLANTIC: LinkConditions = {
  oneWayMs: 44,
  jitterMs: 0.4,
  serviceTimeMs: 0,
  spikeProbability: 0,
  lossPercent: 0,
  bandwidthBytesPerSecond: 40_000_000,
  sharedQueue: null,
  partitioned: false,
};
const STEADY: LinkConditions = { ...ATLANTIC, jitterMs: 0 };

function linkWith(conditions: LinkConditions): LinkModel {
  return new LinkModel({ conditions, prng: createPrng(1) });
}

function deliverAtMs(link: LinkModel, sentAtMs: number, options: { readonly sizeBytes?: number } = {}): number {
  const transmission = link.transmit({ sentAtMs, sizeBytes: options.sizeBytes ?? 0 }, createLinkFlow());
  return transmission.kind === "arrives" ? transmission.deliverAtMs : Number.NaN;
}

test("transmit: without jitter a small message takes exactly the one-way delay", () => {
  expect(deliverAtMs(linkWith(STEADY), 100)).toBe(144);
});

test("transmit: a cut link drops messages, and delivers again once restored", () => {
  const link = linkWith({ ...STEADY, partitioned: true });
  expect(link.transmit({ sentAtMs: 0, sizeBytes: 10 }, createLinkFlow())).toEqual({
    kind: "dropped",
    reason: "partition",
  });
  link.change(STEADY);
  expect(deliverAtMs(link, 1)).toBe(45);
});

test("transmit: a message takes size over bandwidth to send, and the next waits for it", () => {
  const link = linkWith({ ...STEADY, bandwidthBytesPerSecond: 1_000_000 });
  expect(deliverAtMs(link, 0, { sizeBytes: 10_000 })).toBeCloseTo(10 + 44, 9);
  expect(deliverAtMs(link, 5, { sizeBytes: 10_000 })).toBeCloseTo(20 + 44, 9);
  expect(deliverAtMs(link, 100)).toBeCloseTo(144, 9);
});

test("transmit: total loss drops messages, and 50 % loss delays them by retransmission timeouts", () => {
  const dead = linkWith({ ...STEADY, lossPercent: 100 });
  expect(dead.transmit({ sentAtMs: 0, sizeBytes: 1 }, createLinkFlow())).toEqual({ kind: "dropped", reason: "loss" });
  const lossy = linkWith({ ...STEADY, lossPercent: 50 });
  const delays = Array.from({ length: 400 }, (_, i) => deliverAtMs(lossy, i * 1_000) - i * 1_000);
  const onTime = delays.filter((delayMs) => delayMs === 44).length;
  const repeatedOnce = delays.filter((delayMs) => delayMs === 44 + 200).length;
  const repeatedTwice = delays.filter((delayMs) => delayMs === 44 + 200 + 400).length;
  expect(onTime).toBeGreaterThan(150);
  expect(onTime).toBeLessThan(250);
  expect(repeatedOnce).toBeGreaterThan(60);
  expect(repeatedTwice).toBeGreaterThan(20);
});

test("transmit: a lost message delays later ones of its flow, but no other flow", () => {
  const link = linkWith({ ...STEADY, lossPercent: 50 });
  const flow = createLinkFlow();
  const arrivals = Array.from({ length: 50 }, (_, sentAtMs) => link.transmit({ sentAtMs, sizeBytes: 1 }, flow));
  const instants = arrivals.map((arrival) => (arrival.kind === "arrives" ? arrival.deliverAtMs : 0));
  const afterLoss = instants.findIndex((instant, sentAtMs) => instant > sentAtMs + 200);
  expect(instants[afterLoss + 1]).toBeGreaterThanOrEqual(instants[afterLoss] ?? Number.NaN);
  const others = Array.from({ length: 20 }, () => deliverAtMs(link, 51));
  expect(others).toContain(51 + 44);
});

test("transmit: a link that becomes faster does not let a later message overtake", () => {
  const link = linkWith({ ...STEADY, oneWayMs: 200 });
  const flow = createLinkFlow();
  link.transmit({ sentAtMs: 0, sizeBytes: 1 }, flow);
  link.change(STEADY);
  expect(link.transmit({ sentAtMs: 10, sizeBytes: 0 }, flow)).toMatchObject({ deliverAtMs: flow.lastDeliverAtMs });
  expect(flow.lastDeliverAtMs).toBeGreaterThanOrEqual(200);
});

test("transmit: spikes add 10-20 ms about as often as configured", () => {
  const link = linkWith({ ...STEADY, spikeProbability: 0.01 });
  const delays = Array.from({ length: 20_000 }, (_, i) => deliverAtMs(link, i * 20) - i * 20);
  const spikes = delays.filter((delayMs) => delayMs > 45);
  expect(spikes.length).toBeGreaterThan(140);
  expect(spikes.length).toBeLessThan(260);
  expect(Math.min(...spikes)).toBeGreaterThanOrEqual(54);
  expect(Math.max(...spikes)).toBeLessThanOrEqual(64);
});

/** The median and the standard deviation of many delays, `gapMs` apart, of one flow. */
function delayStatistics(conditions: LinkConditions, gapMs: number) {
  const [link, flow] = [linkWith(conditions), createLinkFlow()];
  const delays = Float64Array.from({ length: 200_000 }, (_, i) => {
    link.transmit({ sentAtMs: i * gapMs, sizeBytes: 0 }, flow);
    return flow.lastDeliverAtMs - i * gapMs;
  }).sort();
  const meanMs = delays.reduce((sum, ms) => sum + ms) / delays.length;
  const variance = delays.reduce((sum, ms) => sum + (ms - meanMs) ** 2, 0) / delays.length;
  return { medianMs: delays[delays.length / 2] ?? Number.NaN, deviationMs: Math.sqrt(variance) };
}

test.for([
  { oneWayMs: 44, jitterMs: 10 },
  { oneWayMs: 44, jitterMs: 100 },
  { oneWayMs: 1, jitterMs: 0.4 },
])("transmit: a delay of $oneWayMs ms varies by its jitter of $jitterMs ms, on an idle and a busy flow", (link) => {
  const idle = delayStatistics({ ...STEADY, ...link }, 100_000);
  expect(idle.medianMs / link.oneWayMs).toBeCloseTo(1, 1);
  expect(idle.deviationMs / link.jitterMs).toBeCloseTo(1, 1);
  // A message waits for a slower one ahead of it, which adds a little.
  const busy = delayStatistics({ ...STEADY, ...link }, link.jitterMs / 2);
  expect(Math.abs(busy.medianMs - link.oneWayMs)).toBeLessThan(link.jitterMs / 4);
  expect(busy.deviationMs / link.jitterMs).toBeCloseTo(1, 0);
});

test("transmit: a link without delay has no jitter", () => {
  expect(deliverAtMs(linkWith({ ...ATLANTIC, oneWayMs: 0 }), 100)).toBe(100);
});

test("reseed: the same seed gives the same delays again", () => {
  const link = linkWith(ATLANTIC);
  const delaysFrom = (startMs: number): readonly string[] =>
    Array.from({ length: 50 }, (_, i) => (deliverAtMs(link, startMs + i * 20) - (startMs + i * 20)).toFixed(6));
  const first = delaysFrom(0);
  expect(delaysFrom(10_000)).not.toEqual(first);
  link.reseed(createPrng(1));
  expect(delaysFrom(20_000)).toEqual(first);
});

test("transmit: a NaN timestamp is a caller bug", () => {
  expect(() => deliverAtMs(linkWith(STEADY), Number.NaN)).toThrow(/finite instant/);
});

test("transmit: a response waits for the service time minus the actual processing time", () => {
  const arrivals = [0, 4, 6, 30].map((workedMs) => {
    const link = linkWith({ ...STEADY, serviceTimeMs: 6 });
    const transmission = link.transmit({ sentAtMs: 100, sizeBytes: 0, workedMs }, createLinkFlow());
    return transmission.kind === "arrives" ? transmission.deliverAtMs : Number.NaN;
  });
  expect(arrivals).toEqual([150, 146, 144, 144]);
});

const LOSSY: LinkConditions = { ...STEADY, oneWayMs: 110, lossPercent: 1, bandwidthBytesPerSecond: 2_000_000 };

test.for([
  // 1,460 B / 0.22 s × √(3/2) / √0.01
  { conditions: LOSSY, bytesPerSecond: 81_279 },
  { conditions: { ...LOSSY, lossPercent: 4 }, bytesPerSecond: 40_639 },
  { conditions: { ...LOSSY, bandwidthBytesPerSecond: 50_000 }, bytesPerSecond: 50_000 },
  { conditions: { ...LOSSY, lossModel: "retransmit" as const }, bytesPerSecond: 2_000_000 },
])("transmit: a lossy link carries $bytesPerSecond B/s", ({ conditions, bytesPerSecond }) => {
  const link = linkWith(conditions);
  const arrivals = Array.from({ length: 10_000 }, () => deliverAtMs(link, 0, { sizeBytes: 20_000 }));
  expect(200e6 / (Math.max(...arrivals) / 1e3) / bytesPerSecond).toBeCloseTo(1, 1);
  expect(link.load(0).bandwidthBytesPerSecond).toBe(bytesPerSecond);
});

test("transmit: loss does not slow a message that fits in the window", () => {
  const transmission = linkWith(LOSSY).transmit({ sentAtMs: 0, sizeBytes: 10_000 }, createLinkFlow());
  expect(transmission).toMatchObject({ leftAtMs: 5 });
});
