// Submits operations to one specific datacenter. After a forced failover, leader discovery may find the old leader.
import { KvorumError } from "@kvorum/base";
import type { Outcome } from "@kvorum/kv";
import { connectKv } from "@kvorum/protocol";
import type { Submitter } from "@kvorum/sdk";
import { type DatacenterRecord, grpcAddressOf } from "../cluster-record.ts";

/** Does not retry, and never rejects: errors become failed outcomes. */
export function submitAt(node: DatacenterRecord): Pick<Submitter, "submit"> & Disposable {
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
