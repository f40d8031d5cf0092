// Converts a node's wire status for the membership rules of @kvorum/replica.
import { createEpoch, createLogIndex, createTerm } from "@kvorum/base";
import type { MemberStatus } from "@kvorum/replica";
import type { ClusterNodeStatus } from "../cluster.ts";

export function memberStatusFrom(status: ClusterNodeStatus): MemberStatus {
  const { datacenter, region, role, configuration } = status;
  return {
    datacenter,
    region,
    role,
    epoch: createEpoch(status.epoch),
    term: createTerm(status.term),
    commitIndex: createLogIndex(status.commitIndex),
    lastIndex: createLogIndex(status.lastIndex),
    configuration,
    configurationIndex: createLogIndex(status.configurationIndex),
  };
}
