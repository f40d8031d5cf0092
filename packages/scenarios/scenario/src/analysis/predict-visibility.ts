// Predicts P(visible after t) from a topology's links alone, without running a cluster.
//
// A leader commits a write at time C, and two messages leave in parallel. The acknowledgement travels from the leader
// to the writer's nearest datacenter, which adds the topology's response time, and on to the writer: it arrives at C +
// ack. The entry travels to the relay in the region of the reader's nearest datacenter, and then to that datacenter if
// it is not the relay: it is visible there at C + ship. A read issued t after the acknowledgement reaches that
// datacenter at C + ack + t + request. It returns the write if that is no earlier:
//
//   ack + t + request >= ship,   so   P(visible after t) = P(ship - ack - request <= t)
//
// and C cancels out. In a delayed region, ship is at least the delay.
// Each leg is sampled from the cluster's delay model at its own time, since jitter is correlated.
// Disks, CPUs, queues and faults are not modelled, so the measured curve lies to the right of the prediction. The gap
// is the overhead of kvorum and the machine.
import { type DatacenterId, mustExist, parseRegion, type Region } from "@kvorum/base";
import {
  createLatencyMatrix,
  createLinkFlow,
  datacentersOf,
  type LinkEnds,
  regionOf,
  relayOrder,
  replicationDelayMsOf,
  type Topology,
  votersOf,
  WanModel,
} from "@kvorum/wan";
import { PREDICTED_MESSAGE_BYTES } from "../limits.ts";

/** Writes sampled for a visibility prediction: a fraction of one in a thousand is then accurate to 0.1 %. */
const PREDICTED_DRAWS = 4_000;
/** Interval between two samples, in ms: longer than jitter is correlated, so that they are independent. */
const PREDICTED_DRAW_INTERVAL_MS = 1_000;

export interface PredictionOptions {
  readonly topology: Topology;
  readonly seed: number;
  /** Where the writer is. */
  readonly writerRegion: string;
  /** The leader; null for the first voter. */
  readonly leader: DatacenterId | null;
}

/** Says for a client region how likely a read issued `afterMs` after an acknowledgement returns the write, 0..1. */
export type Prediction = (readerRegion: Region) => VisibilityCurve;

/** Sorted times from acknowledgement to visibility, one per sampled write; 0 if it was visible earlier. */
export type VisibilityCurve = readonly number[];

export function createPrediction(options: PredictionOptions): Prediction {
  const { topology, seed } = options;
  const writerRegion = parseRegion(options.writerRegion);
  const leader = options.leader ?? mustExist(votersOf(topology)[0], "a primary region has voters");
  const nearest = createNearest(topology);
  const writerAt = nearest(writerRegion);
  const ack = [...hop(leader, writerAt), { from: writerAt, to: writerRegion }];
  return (readerRegion) => {
    const readerAt = nearest(readerRegion);
    const ship = shipRoute({ topology, leader, readerAt });
    const replicaRegion = regionOf(topology, readerAt);
    const delayMs = replicaRegion === regionOf(topology, leader) ? 0 : replicationDelayMsOf(topology, replicaRegion);
    const request = [{ from: readerRegion, to: readerAt }];
    // One per region: links are stateful, and every region starts at the same time here.
    const model = new WanModel({ topology, seed, enabled: true });
    const draws = Array.from({ length: PREDICTED_DRAWS }, (_, i) => {
      const draw = (route: readonly LinkEnds[]): number => drawMs(model, route, i * PREDICTED_DRAW_INTERVAL_MS);
      return { shipMs: Math.max(draw(ship), delayMs), ackMs: draw(ack), requestMs: draw(request) };
    });
    return draws
      .filter(({ ackMs, requestMs }) => Number.isFinite(ackMs + requestMs))
      .map(({ shipMs, ackMs, requestMs }) => Math.max(0, shipMs - ackMs - requestMs))
      .sort((a, b) => a - b);
  };
}

/** The share of the drawn writes that are visible `afterMs` after their acknowledgement, 0..1. */
export function visibleShareAfter(curve: VisibilityCurve, afterMs: number): number {
  const seen = curve.findLastIndex((visibleAfterMs) => visibleAfterMs <= afterMs) + 1;
  return curve.length === 0 ? 0 : seen / curve.length;
}

/**
 * The datacenter that a region's clients connect to: the lowest round-trip time, with ties broken by topology order.
 */
function createNearest(topology: Topology): (region: Region) => DatacenterId {
  const matrix = createLatencyMatrix(topology);
  return (region) => {
    const byDistance = datacentersOf(topology).toSorted(
      (a, b) => matrix.settings(region, a).rttMs - matrix.settings(region, b).rttMs,
    );
    return mustExist(byDistance[0], "a topology has datacenters");
  };
}

interface ShipParts {
  readonly topology: Topology;
  readonly leader: DatacenterId;
  readonly readerAt: DatacenterId;
}

/** A voter receives a commit from the leader, and a learner through its region's relay. */
function shipRoute({ topology, leader, readerAt }: ShipParts): readonly LinkEnds[] {
  if (votersOf(topology).includes(readerAt)) {
    return hop(leader, readerAt);
  }
  const relay = mustExist(relayOrder(topology, regionOf(topology, readerAt))[0], "a region has datacenters");
  return [...hop(leader, relay), ...hop(relay, readerAt)];
}

function hop(from: DatacenterId, to: DatacenterId): readonly LinkEnds[] {
  return from === to ? [] : [{ from, to }];
}

/** A lost message has infinite delay: without the acknowledgement or the request, the write is not seen. */
function drawMs(model: WanModel, route: readonly LinkEnds[], sentAtMs: number): number {
  return route.reduce((atMs, ends) => {
    const sent = model.link(ends).transmit({ sentAtMs, sizeBytes: PREDICTED_MESSAGE_BYTES }, createLinkFlow());
    return sent.kind === "arrives" ? atMs + sent.deliverAtMs - sentAtMs : Number.POSITIVE_INFINITY;
  }, 0);
}
