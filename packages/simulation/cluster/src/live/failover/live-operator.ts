// The operator of a forced failover on real datacenters.
import type { DatacenterId } from "@kvorum/base";
import type { Operation, Outcome } from "@kvorum/kv";
import type { Fork } from "@kvorum/protocol";
import type { FailoverOperator, VoterLogs } from "../../operator/operator.ts";
import { ClusterConnections } from "../cluster-connections.ts";
import { type ClusterRecord, mustFindDatacenter } from "../cluster-record.ts";
import { submitAt } from "./submit-at.ts";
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

  async submit(datacenter: DatacenterId, operation: Operation): Promise<Outcome> {
    using submitter = submitAt(mustFindDatacenter(this.#record, datacenter));
    return await submitter.submit(operation);
  }

  openVoterLogs(voters: readonly DatacenterId[], fork: Fork): Promise<VoterLogs> {
    return openVoterLogs(this.#record, voters, fork);
  }
}
