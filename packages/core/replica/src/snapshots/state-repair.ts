// Fetches a peer's state for a replica that lost both its state and its checkpoint, and whose log is compacted.
//
// The repair runs before the replica starts. The log, the vote and the promises are kept, so to Raft this is a node that was
// down, not one that has lost its disk.
import { addMs, type DatacenterId, type InstantMs, KvorumError } from "@kvorum/base";
import { REPLICATION_LAG_ENTRIES_MAX, SNAPSHOT_ASK_INTERVAL_MS, STATE_REPAIR_WAIT_MS_MAX } from "../limits.ts";
import type { ReplicaObserver } from "../observer.ts";
import type { Clock } from "../ports/clock.ts";
import type { LogStore } from "../ports/log-store.ts";
import type { PeerTransport, SnapshotManifest } from "../ports/peer-transport.ts";
import type { StateStore } from "../ports/state-store.ts";
import { SnapshotFetch, type SnapshotFetchState } from "./snapshot-fetch.ts";

export interface StateRepairOptions {
  readonly clock: Clock;
  readonly log: LogStore;
  readonly state: StateStore;
  /** Each step of the repair replaces the transport's message handler. */
  readonly transport: PeerTransport;
  readonly observer: Pick<ReplicaObserver, "event">;
  /** Nearest first. */
  readonly peers: readonly DatacenterId[];
}

interface Offer {
  readonly source: DatacenterId;
  readonly manifest: SnapshotManifest;
}

/** @throws KvorumError data_corrupt — no peer provided a state that continues this log; disk_full — the state does not fit */
export async function repairState(options: StateRepairOptions): Promise<void> {
  const { clock, log, peers } = options;
  const untilMs = addMs(clock.now(), STATE_REPAIR_WAIT_MS_MAX);
  let wasDiskFull = false;
  while (peers.length > 0 && clock.now() < untilMs) {
    for (const peer of peers) {
      const offer = await askForSnapshot(options, peer);
      const result = offer === null ? null : await install(options, offer);
      if (result?.kind === "received") {
        return;
      }
      wasDiskFull ||= result?.kind === "failed" && result.reason === "disk_full";
    }
  }
  if (wasDiskFull) {
    throw new KvorumError("disk_full", "repair the corrupt state: a peer's state does not fit on this disk", {
      remedy: "provide space for twice the state, the log and the margin, then start the node again",
    });
  }
  const isAlone = peers.length === 0;
  throw new KvorumError(
    "data_corrupt",
    `the state and its checkpoint are lost or corrupt, and the log starts only after entry ${log.base.index}` +
      (isAlone ? "" : `; no peer provided its state within ${STATE_REPAIR_WAIT_MS_MAX} ms`),
    { remedy: isAlone ? "restore a backup" : "keep its directory, and start it again when a peer is up" },
  );
}

/** Also accepts a late offer from a peer that was asked earlier. */
function askForSnapshot({ clock, log, transport }: StateRepairOptions, peer: DatacenterId): Promise<Offer | null> {
  return new Promise((resolve) => {
    const cancel = clock.callAt(addMs(clock.now(), SNAPSHOT_ASK_INTERVAL_MS), () => resolve(null));
    transport.onMessage((source, message) => {
      if (message.kind === "snapshot_offer" && continuesLog(message.manifest, log)) {
        cancel();
        resolve({ source, manifest: message.manifest });
      }
    });
    transport.send(peer, { kind: "snapshot_ask", subscription: 0 });
  });
}

/** A state from another epoch may be on another branch, and one far ahead belongs to another restore. */
function continuesLog({ base }: SnapshotManifest, log: LogStore): boolean {
  return (
    base.epoch === log.lineage.epoch &&
    base.index >= log.base.index &&
    base.index - log.lastIndex <= REPLICATION_LAG_ENTRIES_MAX
  );
}

/** @returns how the transfer ended; a received state is installed */
async function install(options: StateRepairOptions, { source, manifest }: Offer): Promise<SnapshotFetchState> {
  const { clock, state, transport, observer } = options;
  observer.event("snapshot_fetch", { source, index: manifest.base.index });
  const staging = await state.beginInstall();
  const transfer = new SnapshotFetch({ source, manifest, install: staging, transport, now: clock.now() });
  const inbox: ((now: InstantMs) => void)[] = [];
  let wake = (): void => undefined;
  transport.onMessage((from, message) => {
    if (message.kind === "snapshot_chunk" || message.kind === "snapshot_gone") {
      inbox.push((now) => transfer.receive(from, message, now));
      wake();
    } else if (message.kind === "part" && from === source) {
      transfer.hear(clock.now());
    }
  });
  while (transfer.tick(clock.now()).kind === "receiving") {
    const { promise: woken, resolve } = Promise.withResolvers<void>();
    const cancel = clock.callAt(transfer.wakeAtMs, resolve);
    wake = resolve;
    await woken;
    cancel();
    for (const receive of inbox.splice(0)) {
      receive(clock.now());
    }
  }
  if (transfer.state.kind === "failed") {
    observer.event("snapshot_failed", { source, reason: transfer.state.reason });
  }
  const isReceived = transfer.state.kind === "received";
  await (isReceived ? staging.finish() : staging.abort());
  return transfer.state;
}
