// Drawn sequences that once failed, as steps. The seed gives only the timing of the network and the disks.
import type { OperatorScript } from "../../support/operator-script.ts";

interface FoundSequence extends OperatorScript {
  readonly name: string;
  /** The probe of the remedy that the repair must use. */
  readonly remedy?: string;
}

export const FOUND_SEQUENCES: readonly FoundSequence[] = [
  {
    name: "a leader that a former host has told of a later epoch",
    remedy: "remedy_stop_other_hosts",
    seed: 2,
    names: "a1 a2 a3 b1",
    script:
      "isolate a1,a2,a3 0; force-primary-down b1 7000; rebuild b1 358 overlapping; stop a1,a2 7000; remove b1 13000; rebuild a1,a3 13000; boot-old-host a3 2000; boot-old-host b1 7000; partition a2 0; promote b1 198 interrupted; partition b1 0",
    isIdle: true,
    startsHostsLast: true,
    settings: {
      reads: { kind: "lease", clockDriftShareMax: 0.01 },
      regionLeaseMs: 0,
      logKeptBytesMax: 8192,
      checkpointIntervalMsMin: 1000,
      snapshotChunkBytes: 512,
    },
  },
  {
    name: "an empty node whose admission was interrupted",
    remedy: "remedy_add",
    seed: 330073,
    names: "a1 b1 c1",
    script:
      "isolate a1 2000; force c1 7000; force-primary-down a1 40; force c1 400; isolate a1 0; remove a1 2000; isolate c1 400; rebuild a1 245 interrupted",
    isIdle: false,
    startsHostsLast: false,
    settings: { regionLeaseMs: 10000, snapshotChunkBytes: 512 },
  },
  {
    name: "an empty node whose forced failover was interrupted",
    remedy: "remedy_wipe",
    seed: 344272,
    names: "a1 a2 a3",
    script:
      "partition a3 400; force-primary-down a1 40; partition a1,a2,a3 7000; stop a1 400; heal a3 7000; kill a2,a3 2000; heal a3 0; wipe a3 0; partition a1,a2,a3 7000; force-primary-down a2 700 interrupted",
    isIdle: false,
    startsHostsLast: false,
    settings: { regionLeaseMs: 0, logKeptBytesMax: 8192, snapshotChunkBytes: 512 },
  },
  {
    name: "empty nodes whose promises withhold the region lease",
    remedy: "remedy_wipe",
    seed: 380607,
    names: "a1 a2 a3 b1 c1",
    script:
      "lease-off a1,a2,a3 2000; kill a3 7000; wipe c1 40; wipe b1 0; stop a1,a2,a3 7000; force c1 2000; force c1 0",
    isIdle: true,
    startsHostsLast: false,
    settings: {
      reads: { kind: "lease", clockDriftShareMax: 0.01 },
      regionLeaseMs: 10000,
      logKeptBytesMax: 8192,
      snapshotChunkBytes: 512,
    },
  },
  {
    name: "a node in an epoch whose only voter was wiped",
    remedy: "remedy_force_primary_down",
    seed: 371563,
    names: "a1 a2 a3 b1",
    script: "kill a1,a2,a3 7000; force-primary-down b1 7000; start a1 40; wipe b1 40; isolate b1 400",
    isIdle: false,
    startsHostsLast: true,
    settings: { regionLeaseMs: 0, logKeptBytesMax: 8192, snapshotChunkBytes: 512 },
  },
  {
    name: "an empty node whose settings name no peer",
    remedy: "remedy_restart",
    seed: 351668,
    names: "a1 b1",
    script:
      "rebuild a1 7000; partition a1 0; force-primary-down b1 400; boot-old-host a1 2000; partition a1 7000; heal a1 13000; kill a1 0; remove a1 0; wipe b1 40; heal a1 7000; promote a1 10 overlapping",
    isIdle: true,
    startsHostsLast: false,
    settings: { checkpointIntervalMsMin: 1000, snapshotChunkBytes: 512 },
  },
  {
    name: "a member that takes itself for removed, and lacks an address",
    remedy: "remedy_restart",
    seed: 420099,
    names: "a1 b1 b2 b3",
    script:
      "isolate a1 400; force-primary-down b1 7000; add a2 0; clone a2 13000; promote a2 0; isolate a2 7000; rebuild b1,b2,b3 400; copy-disk a1 400; kill b1 7000",
    isIdle: false,
    startsHostsLast: true,
    settings: {
      reads: { kind: "lease", clockDriftShareMax: 0.01 },
      regionLeaseMs: 0,
      checkpointIntervalMsMin: 1000,
      snapshotChunkBytes: 512,
    },
  },
  {
    name: "an empty node that waits for a former member",
    remedy: "remedy_unlist",
    seed: 410346,
    names: "a1 b1 c1",
    script:
      "lease-off a1 40; isolate a1 40; force b1 400; force-primary-down c1 1328 overlapping; rebuild c1 276 interrupted; partition c1 40; force-primary-down b1 7000; isolate a1 7000; heal c1 0; remove a1 13000; copy-disk c1 0",
    isIdle: false,
    startsHostsLast: false,
    settings: { logKeptBytesMax: 8192, snapshotChunkBytes: 512 },
  },
  {
    name: "a member whose removal a forced failover has undone",
    remedy: "remedy_remove_if_gone",
    seed: 354310,
    names: "a1 a2 a3 b1 c1 c2 c3",
    script:
      "partition c1,c2,c3 400; force a2 400; isolate c1,c2,c3 13000; remove b1 201 interrupted; kill a1,a2,a3 7000; force c1 0",
    isIdle: false,
    startsHostsLast: true,
    settings: { snapshotChunkBytes: 512 },
  },
  {
    name: "empty voters that do not know their leader",
    seed: 364247,
    names: "a1 a2 a3 b1",
    script:
      "add b2,b3,b4 519 interrupted; partition b1 0; force a2 1513 overlapping; promote b2,b3,b4 2000; heal b1 2000; stop b1 7000; lease-off a1,a2,a3 2000; stop b1 7000; partition b3 7000; rebuild a1,a2,a3 7000",
    isIdle: true,
    startsHostsLast: true,
    settings: { checkpointIntervalMsMin: 1000, snapshotChunkBytes: 512 },
  },
  {
    name: "rolled-back voters that do not know their leader",
    seed: 400567,
    names: "a1 a2 a3 b1 b2 b3",
    script:
      "kill a1 13000; copy-disk a1,a2,a3 400; failover b3 81 interrupted; start a1 13000; partition a1,a2,a3 400; failover b2 7000; heal a1 0; add c1,c2,c3 40; roll-back a1,a2,a3 40",
    isIdle: true,
    startsHostsLast: false,
    settings: { regionLeaseMs: 10000, checkpointIntervalMsMin: 1000, snapshotChunkBytes: 512 },
  },
  {
    name: "an unfinished failover that the serving leader's members make impossible",
    remedy: "remedy_wipe",
    seed: 951232,
    names: "a1 a2 a3 b1 b2 b3 c1",
    script: "isolate a1,a2,a3 2000; force-primary-down b2 40; lose a2,a3,b1,b2,b3 13000; replace a2,a3,b1,b2 400",
    isIdle: true,
    startsHostsLast: false,
    settings: { regionLeaseMs: 0 },
  },
  {
    name: "a disk that returns to its state from before a restore",
    remedy: "remedy_restore_again",
    seed: 951458,
    names: "a1 b1",
    script: "archive a1 7000; copy-disk a1 7000; restore a1 7000; roll-back a1 7000",
  },
  {
    name: "a lost claimant, in the region of the leader without a lease",
    remedy: "remedy_force",
    seed: 91196,
    names: "a1 b1 b2 b3 c1 c2 c3",
    script:
      "clone a1 7000; lease-off a1 40; kill a1 7000; force c1 300 interrupted; rebuild b1,b2,b3 1989 interrupted; stop a1 7000; start a1 400; lose c1,c2 0; replace c2 40",
    settings: { reads: { kind: "lease", clockDriftShareMax: 0.01 }, snapshotChunkBytes: 512 },
  },
  {
    name: "a voter that follows the former host of a lost leader",
    remedy: "remedy_stop_other_hosts",
    seed: 91728,
    names: "a1 a2 a3 b1 b2 b3",
    script:
      "stop b1,b2,b3 7000; remove a1,a2,a3 7000; stop b1,b2,b3 40; failover b1 13000; promote a1,a2,a3 7000; start b3 2000; rebuild a2,a3 131 interrupted; boot-old-host a1,a2,a3 0; lose a3,b1,b2 7000",
    settings: { regionLeaseMs: 10000, logKeptBytesMax: 8192, checkpointIntervalMsMin: 1000, snapshotChunkBytes: 512 },
  },
];
