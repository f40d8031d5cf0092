// Measures when a script's own writes become visible in a region, by polling.

import { KvorumError, type Region } from "@kvorum/base";
import type { ClusterClock, ClusterKv, ClusterNodeStatus } from "@kvorum/cluster";
import { parseVersionstampHex } from "@kvorum/keyspace";
import type { StageProbe } from "@kvorum/scenario";
import type { RunRecorder } from "@kvorum/scenario/internals";
import {
  DELAY_RESOLUTION_SHARE,
  epochOf,
  isAbandoned,
  PROBE_KEY_PART,
  PROBE_POLL_MS,
  PROBE_RETRY_MS,
  PROBE_TIMEOUT_MS,
} from "@kvorum/scenario/internals";
import type { KvEntryMaybe } from "@kvorum/sdk";

interface ProbeParts {
  readonly client: ClusterKv;
  readonly region: Region;
  readonly clock: ClusterClock;
  readonly recorder: RunRecorder;
  readonly signal: AbortSignal;
  readonly statuses: () => Promise<readonly ClusterNodeStatus[]>;
}

export function createStageProbe(parts: ProbeParts): StageProbe {
  const { client, region, clock, recorder, signal } = parts;
  return {
    timeToVisible: async (key, versionstamp) => {
      parseVersionstampHex(versionstamp);
      const ackedAtMs = clock.nowMs();
      let delayMs = 0;
      for (let atMs = ackedAtMs; atMs < ackedAtMs + PROBE_TIMEOUT_MS + delayMs; atMs = clock.nowMs()) {
        // Nodes identify a read by its first key, which tells this one from the script's own reads.
        const entries = await client
          .getMany([[PROBE_KEY_PART], key], { consistency: "eventual" })
          .catch((thrown: unknown) => {
            if (signal.aborted || !(thrown instanceof KvorumError)) {
              throw thrown;
            }
            return null;
          });
        if (entries?.[1] !== undefined && (await hasSeen(entries[1], versionstamp, parts))) {
          recorder.probed(region, { ackedAtMs, atMs, isVisible: true, datacenter: entries[1].provenance.datacenter });
          return atMs - ackedAtMs;
        }
        delayMs = Math.max(delayMs, recorder.delayMsAt(entries?.[1]?.provenance.datacenter));
        const pollMs = Math.max(PROBE_POLL_MS.dense, delayMs * DELAY_RESOLUTION_SHARE);
        await clock.sleepUntil(atMs + (entries === null ? PROBE_RETRY_MS : pollMs), signal);
      }
      recorder.probed(region, { ackedAtMs, atMs: clock.nowMs(), isVisible: false });
      return null;
    },
  };
}

/** A deleted or expired key has no versionstamp, so the state that the read was served from decides. */
async function hasSeen(entry: KvEntryMaybe<unknown>, versionstamp: string, { statuses }: ProbeParts): Promise<boolean> {
  const state = entry.provenance.versionstamp;
  if ((entry.versionstamp ?? "") >= versionstamp) {
    return true;
  }
  if (state < versionstamp || epochOf(state) === epochOf(versionstamp)) {
    return state >= versionstamp;
  }
  // The forced failover that began the later epoch may have lost the commit.
  const status = (await statuses()).find(({ epoch }) => epoch >= epochOf(state));
  return status !== undefined && !isAbandoned(status.lineage, versionstamp);
}
