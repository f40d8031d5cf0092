import { createInstantMs, parseDatacenterId, parseRegion } from "@kvorum/base";
import { Measurements } from "@kvorum/measurements";
import type { NodeMeasurements } from "@kvorum/protocol";
import { expect, test } from "vitest";
import { LagInterval } from "./lag-interval.ts";

class Node {
  nowMs = 0;
  readonly measurements = new Measurements({ now: () => createInstantMs(this.nowMs) });

  take(reset = false): NodeMeasurements {
    const place = { datacenter: parseDatacenterId("asia-southeast1-a"), region: parseRegion("asia-southeast1") };
    return { ...place, ...this.measurements.take({ reset }), inboundLinks: [] };
  }
}

test("LagInterval: the first poll yields nothing", () => {
  expect(new LagInterval().next(new Node().take())).toBeNull();
});

test("LagInterval: counts only samples between polls", () => {
  const node = new Node();
  const interval = new LagInterval();
  node.measurements.replicationLag(900);
  interval.next(node.take());
  node.measurements.replicationLag(100);
  node.measurements.replicationLag(110);
  node.measurements.shipLag(95);
  const lags = interval.next(node.take());
  expect(lags?.replicationLag.count).toBe(2);
  expect(lags?.replicationLag.max).toBeCloseTo(110, 0);
  expect(lags?.shipLag).toMatchObject({ count: 1 });
  expect(lags?.durableLag).toMatchObject({ count: 0, max: 0 });
  expect(interval.next(node.take())?.replicationLag).toMatchObject({ count: 0, p99: 0 });
});

test("LagInterval: a window that was reset between polls counts in full", () => {
  const node = new Node();
  const interval = new LagInterval();
  node.measurements.replicationLag(900);
  interval.next(node.take());
  node.nowMs = 500;
  node.take(true);
  node.measurements.replicationLag(100);
  node.measurements.replicationLag(900);
  expect(interval.next(node.take())?.replicationLag.count).toBe(2);
});
