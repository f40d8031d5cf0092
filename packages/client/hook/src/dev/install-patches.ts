// Redirects an application's KV handles and servers, for `kvorum dev` and for a replay.
import { resolve } from "node:path";
import { Kv, type KvParts, redirectStores, type StoreTarget } from "@kvorum/sdk";
import { installOpenKv } from "../install-open-kv.ts";
import { deno } from "./deno-api.ts";
import type { HookParts } from "./hook-parts.ts";
import { CALL_TIMEOUT_MS } from "./limits.ts";
import { patchBroadcastChannel } from "./patch-broadcast-channel.ts";
import { patchChildProcesses } from "./patch-child-processes.ts";
import { patchConnections } from "./patch-connections.ts";
import { patchDenoCron } from "./patch-deno-cron.ts";
import { patchDenoKvPackage } from "./patch-deno-kv-package.ts";
import { patchDenoServers } from "./patch-deno-servers.ts";
import { patchDenoWorker } from "./patch-deno-worker.ts";
import { patchDevServers } from "./patch-dev-servers.ts";
import { patchFileWatchers } from "./patch-file-watchers.ts";
import { patchNodeHttp } from "./patch-node-http.ts";
import type { Store } from "./protocol.ts";
import { installSourceMaps } from "./source-maps.ts";

export type OpenDatabase = (database: string) => Promise<Omit<KvParts, "consistency" | "timeoutMs">>;

export function installPatches(parts: HookParts, openDatabase: OpenDatabase): void {
  const { config, link, ports } = parts;
  const openStore = async (store: Store, name = ""): ReturnType<OpenDatabase> =>
    await openDatabase(await link.resolveDatabase(store, name));
  const openPath = async (path: string | undefined): Promise<Kv> =>
    new Kv({ ...(await openStore(storeOfPath(path))), consistency: "strong", timeoutMs: CALL_TIMEOUT_MS });

  redirectStores((target, database) => openStore(storeOfTarget(target), database));
  patchNodeHttp(parts);
  patchFileWatchers(config.dataFolder);
  installSourceMaps();
  if (config.overridesPort) {
    patchConnections(ports);
  }
  if (config.copyPorts.length > 1) {
    patchDevServers(config);
  }
  if (deno === undefined) {
    patchChildProcesses(config.preloadPath);
    patchDenoKvPackage(openPath);
    return;
  }
  installOpenKv(openPath);
  patchDenoServers(deno, parts);
  patchDenoCron(deno, parts);
  patchDenoWorker(config.preloadPath);
  patchBroadcastChannel(link);
  deno.test?.beforeEach?.(() => {
    if (link.isOpen) {
      link.send({ kind: "test_started" });
    }
  });
}

function storeOfPath(path: string | undefined): Store {
  if (path === undefined || path === ":memory:") {
    return { kind: path === undefined ? "default" : "memory" };
  }
  return /^https?:\/\//i.test(path) ? { kind: "url", url: path } : { kind: "path", absolutePath: resolve(path) };
}

function storeOfTarget(target: StoreTarget | undefined): Store {
  return target?.kind === "folder"
    ? { kind: "path", absolutePath: resolve(target.directory) }
    : (target ?? { kind: "default" });
}
