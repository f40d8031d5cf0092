// Converts a node's status to and from NodeStatus of admin.proto.

import { KvorumError, parseDatacenterId, parseRegion } from "@kvorum/base";
import type { Configuration } from "@kvorum/raft";
import { linkChangeFromMessage, linkChangeToMessage } from "./admin-messages.ts";
import type { CatchUp, NodeRuntime, NodeStatus, RpoExposure } from "./connections.ts";
import type { CatchUp__Output, CatchUp as CatchUpInput } from "./gen/kvorum/v1/CatchUp.ts";
import type { Configuration__Output } from "./gen/kvorum/v1/Configuration.ts";
import type { NodeRuntime__Output, NodeRuntime as NodeRuntimeInput } from "./gen/kvorum/v1/NodeRuntime.ts";
import type { NodeStatus__Output, NodeStatus as NodeStatusInput } from "./gen/kvorum/v1/NodeStatus.ts";
import type { RpoExposure__Output, RpoExposure as RpoExposureInput } from "./gen/kvorum/v1/RpoExposure.ts";

const ROLES: readonly NodeStatus["role"][] = ["leader", "follower", "candidate", "pre_candidate", "learner"];

export function nodeStatusToMessage(status: NodeStatus): NodeStatusInput {
  const {
    freshnessAgeMs,
    silenceMs,
    leader,
    shipSource,
    configuration,
    lineage,
    lease,
    diverged,
    history,
    members,
    unknownMembers,
    settingsDifferences = [],
    catchUp,
    rpoExposure,
    adversaryBoundMs,
    sentMessages,
    runtime,
    ...same
  } = status;
  return {
    ...same,
    leader: leader ?? "",
    shipSource: shipSource ?? "",
    ...(freshnessAgeMs === null ? {} : { freshnessAgeMs }),
    ...(silenceMs === null ? {} : { silenceMs }),
    ...(adversaryBoundMs === null ? {} : { adversaryBoundMs }),
    configuration: {
      voters: [...configuration.voters],
      outgoing: [...configuration.outgoing],
      learners: [...configuration.learners],
    },
    lineage: [...lineage],
    regionLease: lease,
    history: history && { ...history, unconfirmed: [...history.unconfirmed], others: [...history.others] },
    members: [...members],
    unknownMembers: [...unknownMembers],
    settingsDifferences: [...settingsDifferences],
    diverged,
    catchUp: catchUp === null ? null : catchUpToMessage(catchUp),
    rpoExposure: rpoExposure.map(exposureToMessage),
    sentMessages: [...sentMessages],
    runtime: runtime === undefined ? null : runtimeToMessage(runtime),
  };
}

/** @throws KvorumError invalid_argument — an invalid name or role: the peer is not a kvorum node */
export function nodeStatusFromMessage(message: NodeStatus__Output): NodeStatus {
  const role = ROLES.find((known) => known === message.role);
  if (role === undefined) {
    throw new KvorumError("invalid_argument", `a role is one of ${ROLES.join(", ")}; found ${message.role}`);
  }
  const { _freshnessAgeMs, _silenceMs, _adversaryBoundMs, regionLease, runtime, ...same } = message;
  return {
    ...same,
    datacenter: parseDatacenterId(message.datacenter),
    region: parseRegion(message.region),
    role,
    leader: message.leader === "" ? null : parseDatacenterId(message.leader),
    freshnessAgeMs: message.freshnessAgeMs ?? null,
    silenceMs: message.silenceMs ?? null,
    adversaryBoundMs: message.adversaryBoundMs ?? null,
    primaryRegion: parseRegion(message.primaryRegion),
    shipSource: message.shipSource === "" ? null : parseDatacenterId(message.shipSource),
    configuration: configurationFromMessage(message.configuration),
    members: message.members.map(({ datacenter, region }) => ({
      datacenter: parseDatacenterId(datacenter),
      region: parseRegion(region),
    })),
    lease: regionLease,
    ...(runtime === null ? {} : { runtime: runtimeFromMessage(runtime) }),
    catchUp: message.catchUp === null ? null : catchUpFromMessage(message.catchUp),
    rpoExposure: message.rpoExposure.map(exposureFromMessage),
    sentMessages: message.sentMessages.map((sent) => ({ ...sent, to: parseDatacenterId(sent.to) })),
  };
}

/** Older nodes do not report it, so the configuration is empty. */
function configurationFromMessage(message: Configuration__Output | null): Configuration {
  return {
    voters: (message?.voters ?? []).map(parseDatacenterId),
    outgoing: (message?.outgoing ?? []).map(parseDatacenterId),
    learners: (message?.learners ?? []).map(parseDatacenterId),
  };
}

function catchUpToMessage(catchUp: CatchUp): CatchUpInput {
  switch (catchUp.kind) {
    case "log":
      return { behindEntries: catchUp.behindEntries };
    case "snapshot":
      return { snapshot: { rows: catchUp.rows, rowsTotal: catchUp.rowsTotal } };
  }
}

function catchUpFromMessage({ behindEntries, snapshot }: CatchUp__Output): CatchUp {
  return snapshot === undefined || snapshot === null
    ? { kind: "log", behindEntries: behindEntries ?? 0 }
    : { kind: "snapshot", ...snapshot };
}

function exposureToMessage({ ageMs, ...same }: RpoExposure): RpoExposureInput {
  return { ...same, ...(ageMs === null ? {} : { ageMs }) };
}

function exposureFromMessage({ region, entries, bytes, ageMs }: RpoExposure__Output): RpoExposure {
  return { region: parseRegion(region), entries, bytes, ageMs: ageMs ?? null };
}

function runtimeToMessage({ links, ...same }: NodeRuntime): NodeRuntimeInput {
  return {
    ...same,
    archives: [...same.archives],
    links: { enabled: links.enabled, active: links.active.map(linkChangeToMessage) },
  };
}

function runtimeFromMessage({ links, ...same }: NodeRuntime__Output): NodeRuntime {
  return {
    ...same,
    links: { enabled: links?.enabled ?? false, active: (links?.active ?? []).map(linkChangeFromMessage) },
  };
}
