// The hook that `kvorum dev` loads into every process of an application. It is bundled into one CommonJS file: Deno and Node both
// honour `--require` in NODE_OPTIONS, and a single file needs no read permission.
//
// Installing starts no timer and opens no socket, because Deno would wait for them before it runs the program.
import { resolve } from "node:path";
import { Kv, type KvParts, openSubmitter, redirectStores, type StoreTarget, type Submitter } from "@kvorum/sdk";
import { installOpenKv } from "../install-open-kv.ts";
import { deno } from "./deno-api.ts";
import type { HookParts } from "./hook-parts.ts";
import { CALL_TIMEOUT_MS, CONNECT_TIMEOUT_MS } from "./limits.ts";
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
import type { HookConfig, Store } from "./protocol.ts";
import { RequestRecorder } from "./request-recorder.ts";
import { ServerPorts } from "./server-ports.ts";
import { installSourceMaps } from "./source-maps.ts";
import { SupervisorLink } from "./supervisor-link.ts";

type OpenStore = (store: Store, database?: string) => Promise<Omit<KvParts, "consistency" | "timeoutMs">>;

export function installDevHook(config: HookConfig): void {
  const link = new SupervisorLink(config);
  const recorder = new RequestRecorder((event) => link.send(event));
  const ports = new ServerPorts(config, (message) => link.send(message));
  const parts: HookParts = { config, link, recorder, ports };
  const openStore = createOpenStore(parts);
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

/** All handles share one client, which stays open: discovering the cluster takes a round trip to every region. */
function createOpenStore({ config, link, recorder }: HookParts): OpenStore {
  const { addresses, access, region } = config;
  let submitter: Promise<Submitter> | undefined;
  return async (store, name = "") => {
    const database = await link.resolveDatabase(store, name);
    submitter ??= openSubmitter(addresses, { ...access, region, timeoutMs: CONNECT_TIMEOUT_MS }).catch((error) => {
      submitter = undefined;
      throw error;
    });
    return {
      submitter: await submitter,
      database,
      observer: recorder,
      audit: { clientName: region },
      onClose: () => {},
    };
  };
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
