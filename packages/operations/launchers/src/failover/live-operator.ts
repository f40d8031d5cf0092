// The operator of a forced failover on real datacenters.
import { type DatacenterId, KvorumError } from "@kvorum/base";
import { CUT_OFF_MS, type FailoverOperator, RETRY_SEARCH, type VoterLogs } from "@kvorum/cluster";
import type { Operation, Outcome } from "@kvorum/kv";
import { connectKv, type Fork, type NodeLogPage } from "@kvorum/protocol";
import type { Submitter } from "@kvorum/sdk";
import { ClusterConnections } from "../live/cluster-connections.ts";
import {
  type ClusterRecord,
  type DatacenterRecord,
  grpcAddressOf,
  mustFindDatacenter,
} from "../live/cluster-record.ts";
import { openVoterLogs } from "./voter-logs.ts";

export class LiveOperator extends ClusterConnections implements FailoverOperator {
  readonly members: FailoverOperator["members"];
  readonly reachesAllRunning: boolean;
  readonly #record: ClusterRecord;

  constructor(record: ClusterRecord) {
    super(record);
    this.#record = record;
    this.members = record.datacenters;
    this.reachesAllRunning = record.site.kind !== "hosts";
  }

  wallNowMs(): number {
    return this.clock.wallMs();
  }

  /** The median, like the leader's time. */
  get wallOffsetMs(): number {
    const offsetsMs = this.members.flatMap(({ datacenter }) => this.nodeClocks.findClock(datacenter)?.wallMs ?? []);
    return Math.round(offsetsMs.sort((a, b) => a - b)[Math.floor(offsetsMs.length / 2)] ?? 0);
  }

  async submit(datacenter: DatacenterId, operation: Operation): Promise<Outcome> {
    using submitter = submitAt(mustFindDatacenter(this.#record, datacenter));
    return await submitter.submit(operation);
  }

  async reachedFrom(datacenter: DatacenterId): Promise<readonly DatacenterId[]> {
    const links = await this.of(datacenter).measureLinks({ samples: 1, timeoutMs: CUT_OFF_MS });
    return links.filter(({ samples }) => samples > 0).map(({ to }) => to);
  }

  readLog(datacenter: DatacenterId, fromIndex: number): Promise<NodeLogPage> {
    return this.of(datacenter).readLog({ fromIndex, archived: null }, RETRY_SEARCH.pageTimeoutMs);
  }

  openVoterLogs(voters: readonly DatacenterId[], fork: Fork, history?: string): Promise<VoterLogs> {
    return openVoterLogs(this.#record, voters, fork, history);
  }
}

/**
 * Submits operations to one specific datacenter. After a forced failover, leader discovery may find the old leader.
 * Does not retry, and never rejects: errors become failed outcomes.
 */
function submitAt(node: DatacenterRecord): Pick<Submitter, "submit"> & Disposable {
  const connection = connectKv({ address: grpcAddressOf(node), clientRegion: null }, node.access?.());
  return {
    submit: (operation) =>
      new Promise((resolve) => {
        const session = connection.openSession({
          onOutcomes: ([first]) => {
            if (first !== undefined) {
              resolve(first.outcome);
              session.close();
            }
          },
          onEnd: (error) => resolve(failureOf(error ?? new KvorumError("unreachable", `${node.datacenter} hung up`))),
        });
        session.send([{ requestId: 1, operation }]);
      }),
    [Symbol.dispose]: () => connection.close(),
  };
}

function failureOf(error: Error): Outcome {
  const { code, message } = KvorumError.from(error);
  return { kind: "failed", code, message, leader: null };
}
