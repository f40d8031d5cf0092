// Action records for tests.
import type { FaultAction } from "@kvorum/cluster";
import type { KeyVersion } from "../../protocol/key-version.ts";
import type { ActionOutcome } from "../../protocol/update.ts";
import type { ActionRecord } from "../model.ts";

/** @param outcome null: it is in flight */
export function faultRecord(action: FaultAction, outcome: ActionOutcome | null): ActionRecord {
  return {
    id: 1,
    atMs: 1_000,
    act: { kind: "fault", action },
    ended: outcome === null ? null : { atMs: 2_000, tookMs: 1_000, outcome },
  };
}

export function versionstampOf({ epoch = 0, index }: { readonly epoch?: number; readonly index: number }): string {
  return `${epoch.toString(16).padStart(4, "0")}${index.toString(16).padStart(12, "0")}0000`;
}

/** @param value null: the key is absent in the state at that index */
export function versionOf(value: string | null, at: Parameters<typeof versionstampOf>[0]): KeyVersion {
  const position = versionstampOf(at);
  return { value, versionstamp: value === null ? null : position, position };
}

/** A write of the key `cart` by client A, acknowledged at `atMs`. */
export function writeRecord(version: KeyVersion, atMs: number): ActionRecord {
  const client = { client: "a", region: "us-east4", key: "cart" } as const;
  return {
    id: atMs,
    atMs: atMs - 2,
    act: version.value === null ? { kind: "delete", ...client } : { kind: "set", ...client, value: version.value },
    ended: { atMs, tookMs: 2, outcome: { kind: "written", keyId: "cart", version, datacentersDurable: 2 } },
  };
}

/** An eventual read of the key `cart` by client B, answered at `atMs`. */
export function readRecord(version: KeyVersion, atMs: number, ageMs: number | null = 0): ActionRecord {
  const served = { datacenter: "asia-southeast1-a", region: "asia-southeast1", ageMs, isStrong: false };
  return {
    id: atMs,
    atMs: atMs - 300,
    act: { kind: "get", client: "b", region: "asia-southeast1", key: "cart", consistency: "eventual" },
    ended: { atMs, tookMs: 1.2, outcome: { kind: "read", keyId: "cart", ...version, ...served } },
  };
}
