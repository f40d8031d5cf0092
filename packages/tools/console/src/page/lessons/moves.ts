// Constructors for the actions of a lesson.
import { parseDatacenterId, parseRegion } from "@kvorum/base";
import type { FaultAction } from "@kvorum/cluster";
import type { ClientName, ReadLevel } from "../../protocol/user-action.ts";
import type { Move } from "./lesson.ts";
import type { LessonRegion } from "./lesson-regions.ts";
import type { Observations } from "./observations.ts";

export type ActMove = Extract<Move, { kind: "act" }>;

interface At {
  readonly client: ClientName;
  readonly at: LessonRegion;
  readonly key: string;
}

export function write(name: string, value: string, { client, at, key }: At): Move {
  const act = { kind: "set", client, region: at.region, key, value } as const;
  return { kind: "act", name, description: `A client in ${at.name} writes ${value}`, act };
}

export function read(name: string, consistency: ReadLevel, { client, at, key }: At): Move {
  const act = { kind: "get", client, region: at.region, key, consistency } as const;
  return { kind: "act", name, description: `A client in ${at.name} reads`, act };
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

export function failOver(
  name: string,
  description: string,
  { to, force }: { readonly to: LessonRegion; readonly force: boolean },
): ActMove {
  return inject(name, description, { kind: "failover", to: parseRegion(to.region), force });
}

export function until(
  name: string,
  description: string,
  isSo: (seen: Observations) => boolean,
  withinMs = 10_000,
): Move {
  return { kind: "until", name, description, isSo, withinMs };
}

export function untilEverywhere(value: string): Move {
  return until(`${value} everywhere`, `${value} travels to the other regions`, (seen) => seen.isEverywhere(value));
}
