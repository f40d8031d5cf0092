// openKv(): one function for a store in this process and for a cluster, so that one program runs on both.
import { type Kv, type KvTarget, type OpenKvOptions, openKvWith } from "@kvorum/sdk";
import { openFolderStore, openMemoryStore } from "./store/local-store.ts";

/**
 * Opens a store: the whole Kv API, on LMDB in this process or on a cluster.
 *
 * In a folder a commit is acknowledged when it is on disk: what a killed process or a power cut leaves is every acknowledged commit.
 * It has one process at a time, whose modules may open it as often as they like. The process can exit when no operation is in flight,
 * closed or not.
 *
 * A cluster is found from the address of any of its datacenters, and the client talks to the nearest.
 *
 * @param target a path, made when it is missing; ":memory:" for a store of this call's own; a cluster, as "host:port",
 * "kvorum://host:port", several of them, or the KV Connect URL that `kvorum up` prints. Default: what KVORUM_KV_PATH says, else
 * ".kvorum/kv" below the working directory
 * @throws TypeError — a target or option that makes no sense (Deno's texts, where it has some)
 * @throws KvorumError data_locked — another process has the folder open
 * @throws KvorumError data_mismatch, data_corrupt, disk_full, disk_failed — the folder
 * @throws KvorumError unreachable — no datacenter of the cluster answers in time; invalid_argument — it refuses the region or the token
 * @example
 * await using kv = await openKv("./data");
 * await kv.set(["user", 1], { name: "Ada" });
 */
export async function openKv(target?: KvTarget, options: OpenKvOptions = {}): Promise<Kv> {
  return await openKvWith(
    (store) => (store.kind === "memory" ? openMemoryStore() : openFolderStore(store.directory)),
    target,
    options,
  );
}
