// Every entry point under the strictest compiler settings: the declared types must match the actual ones.
import { type KvEntryMaybe, type KvKey, KvorumError, KvU64, openKv } from "kvorum";
import { defineScenario, type ScenarioKv, type Stage } from "kvorum/scenario";
import { KvorumCluster, KvorumContainer } from "kvorum/testcontainers";
import { createCluster, type EmulatedCluster } from "kvorum/testing";

const key: KvKey = ["visits"];

export async function countVisit(path?: string): Promise<bigint> {
  using kv = await openKv(path, { consistency: "strong" });
  await kv.atomic().sum(key, 1n).commit();
  const entry: KvEntryMaybe<KvU64> = await kv.get<KvU64>(key);
  return entry.value?.value ?? 0n;
}

export async function startCluster(): Promise<EmulatedCluster> {
  return await createCluster("local", { seed: 7 });
}

export const scenario = defineScenario({ name: "typed", duration: "1s" }, async (stage: Stage) => {
  const kv: ScenarioKv = await stage.openClient("us-east4");
  await kv.set(key, new KvU64(1n));
});

export const isRetryable = (error: unknown): boolean => error instanceof KvorumError && error.retryable;
export const containers = [new KvorumContainer().withRegion("europe-west3"), new KvorumCluster()] as const;
