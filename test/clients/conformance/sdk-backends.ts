// Backends behind @kvorum/sdk: the embedded store, and a cluster by gRPC.
import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { openKv as openEmbeddedKv } from "@kvorum/embedded";
import { KvU64, openKv as openRemoteKv, type Kv as SdkKv } from "@kvorum/sdk";
import { type Backend, canRun } from "./backends.ts";
import { CASES } from "./cases/all-cases.ts";
import type { Kv, KvU64Class } from "./kv-shape.ts";
import { type Observation, runCases } from "./run-cases.ts";

const TIMEOUT_MS = 10_000;

export function runOnEmbeddedStore(): Promise<readonly Observation[]> {
  return run("embedded", async () => asKv(await openEmbeddedKv(":memory:", { timeoutMs: TIMEOUT_MS })));
}

/** A worker thread holds the store, and this thread is its client. */
export async function runAsEmbeddedClient(path: string): Promise<readonly Observation[]> {
  const program = new URL("../../../packages/client/embedded/src/testing/program.ts", import.meta.url);
  const holder = new Worker(program, { argv: [path, "one"], stdout: true, execArgv: [] });
  try {
    await once(holder.stdout, "data");
    let databases = 0;
    return await run("embedded", async () =>
      asKv(await openEmbeddedKv(path, { database: `client-${databases++}`, timeoutMs: TIMEOUT_MS })),
    );
  } finally {
    await holder.terminate();
  }
}

/** @param address of any datacenter, "host:port" */
export function runOnCluster(address: string): Promise<readonly Observation[]> {
  let databases = 0;
  return run("cluster", async () =>
    asKv(await openRemoteKv(address, { database: `sdk-${databases++}`, timeoutMs: TIMEOUT_MS })),
  );
}

async function run(backend: Backend, open: () => Promise<Kv>): Promise<readonly Observation[]> {
  const cases = CASES.filter((stated) => canRun(backend, stated));
  const kv = await open();
  try {
    return await runCases(cases, { kv, open, KvU64: KvU64 as unknown as KvU64Class });
  } finally {
    kv.close();
  }
}

function asKv(kv: SdkKv): Kv {
  return kv as unknown as Kv;
}
