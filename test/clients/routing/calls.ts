// The calls of a routing test case, made by one client. Each checks the value that it gets.
import { assert } from "@kvorum/base";
import type { Kv } from "@kvorum/sdk";
import type { EmulatedCluster } from "@kvorum/testing";
import { regionOf } from "./oracle.ts";
import type { CallKind } from "./routing-case.ts";

export interface Call {
  /** A write by another client, so that the tested one learns nothing from it. */
  prepare?(): Promise<unknown>;
  /** Resolves with the serving datacenter if it is an eventual read. */
  run(): Promise<unknown>;
}

/** A subscription has no timeout of its own. This is that of other calls, and the lease of a message that a lost take has got. */
const DELIVERY_MS_MAX = 10_000;

export function openCall(kind: CallKind, cluster: EmulatedCluster, kv: Kv): Call {
  let written = 0;
  let delivered: unknown;
  let bookmark = "";
  const prepare = async (): Promise<void> => {
    using writer = cluster.client(regionOf(cluster.leader ?? ""));
    written++;
    await (kind === "listener" ? writer.enqueue(written) : writer.set([kind], written));
    bookmark = writer.bookmark;
  };
  const receive = (value: unknown): void => {
    delivered = value === written ? value : delivered;
  };
  const untilDelivered = (): Promise<void> => cluster.until(() => delivered === written, DELIVERY_MS_MAX);
  const follow = async (stream: AsyncIterable<readonly { readonly value: unknown }[]>): Promise<void> => {
    for await (const [entry] of stream) {
      receive(entry?.value);
    }
  };
  const readInSession = async (): Promise<void> => {
    using session = kv.session({ bookmark });
    if (kind === "session") {
      assert((await session.get([kind])).value === written, "a session reads the write of its bookmark");
    } else {
      void follow(session.watch([[kind]], { consistency: "session" }));
      await untilDelivered();
    }
  };
  switch (kind) {
    case "write":
      return { run: () => kv.atomic().sum(["writes"], 1n).commit() };
    case "enqueue":
      return { run: () => kv.enqueue("job", { delay: 3_600_000 }) };
    case "strong":
      return { run: () => kv.get([kind]) };
    case "bounded":
      return { run: () => kv.get([kind], { consistency: { level: "bounded", maxStalenessMs: 3_000 } }) };
    case "eventual":
      return { run: async () => (await kv.get([kind], { consistency: "eventual" })).provenance.datacenter };
    case "session":
    case "sessionWatch":
      return { prepare, run: readInSession };
    case "watch":
    case "strongWatch":
      void follow(kv.watch([[kind]], { consistency: kind === "watch" ? "eventual" : "strong" }));
      return { prepare, run: untilDelivered };
    case "listener":
      void kv.listenQueue(receive);
      return { prepare, run: untilDelivered };
  }
}
