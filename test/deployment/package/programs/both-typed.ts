// An application that is typed with @kvorum/sdk, and tested with kvorum.
import type { Kv, KvorumError as SdkError, KvU64 as SdkU64 } from "@kvorum/sdk";
import { KvorumError, KvU64, openKv } from "kvorum";
import { createCluster } from "kvorum/testing";

export async function openHandles(): Promise<readonly Kv[]> {
  return [await openKv(":memory:"), (await createCluster("deploy")).client("us-east4")];
}

export const values: [SdkError, SdkU64] = [new KvorumError("unreachable", "test"), new KvU64(1n)];
