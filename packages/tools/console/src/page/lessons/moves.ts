// Constructors for the actions of a lesson.
import { parseDatacenterId, parseRegion } from "@kvorum/base";
import type { FaultAction } from "@kvorum/cluster";
import type { ClientName, ReadLevel } from "../../protocol/user-action.ts";
import type { Move } from "./lesson.ts";
import type { LessonRegion } from "./lesson-regions.ts";
import type { Observations } from "./observations.ts";

export type ActMove = Extract<Move, { kind: "act" }>;

/** A trace follows its write within a few polls, unless a replica no longer has it. */
const TRACE_MS_MAX = 2_000;

interface At {
  readonly client: ClientName;
  readonly at: LessonRegion;
  readonly key: string;
}

export function write(name: string, value: string, { client, at, key }: At): ActMove {
  const act = { kind: "set", client, region: at.region, key, value } as const;
  return { kind: "act", name, description: `A client in ${at.name} writes ${value}`, act };
}

export function read(name: string, consistency: ReadLevel, { client, at, key }: At): ActMove {
  const act = { kind: "get", client, region: at.region, key, consistency } as const;
  return { kind: "act", name, description: `A client in ${at.name} reads`, act };
}

/** The read starts when the write is acknowledged, however slow the page or fast the playback is. */
export function writeThenRead(
  { name, value, ...writer }: At & { readonly name: string; readonly value: string },
  reading: Omit<At, "key"> & { readonly name: string; readonly consistency: ReadLevel },
): readonly Move[] {
  const { client, at, consistency } = reading;
  const { key } = writer;
  const reader = { client, region: at.region, consistency };
  const act = { kind: "set", client: writer.client, region: writer.at.region, key, value, reader } as const;
  return [
    { ...write(name, value, writer), act },
    { ...read(reading.name, consistency, { client, at, key }), startedBy: name },
  ];
}

export function inject(name: string, description: string, action: FaultAction): ActMove {
  return { kind: "act", name, description, act: { kind: "fault", action } };
}

export function switchOff(name: string, description: string, datacenters: readonly string[]): Move {
  return inject(name, description, { kind: "kill", datacenters: datacenters.map(parseDatacenterId) });
}

export function switchOn(name: string, description: string, datacenters: readonly string[]): Move {
  return inject(name, description, {
    kind: "restart",
    datacenters: datacenters.map(parseDatacenterId),
    stopFirst: false,
  });
}

/** A planned failover. */
export function failOver(name: string, description: string, to: LessonRegion): ActMove {
  return inject(name, description, { kind: "failover", to: parseRegion(to.region), force: false });
}

export function until(description: string, isSo: (seen: Observations) => boolean, withinMs = 10_000): Move {
  return { kind: "until", description, isSo, withinMs };
}

export function untilEverywhere(value: string): Move {
  return until(`${value} travels to the other regions`, (seen) => seen.isEverywhere(value));
}

/** Waits for the trace of a write that has been replicated. */
export function untilTraced(name: string): Move {
  return until("The replicas report when they applied it", (seen) => seen.replicatedAtMs(name) !== null, TRACE_MS_MAX);
}
