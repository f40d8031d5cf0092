// Snapshot catch-up for a state that lags behind every log: fetches an offered snapshot in chunks into a staging state,
// and requests its install when complete. One at a time.
import { createInstantMs, type DatacenterId, type InstantMs, type LogIndex } from "@kvorum/base";
import { SNAPSHOT_ASK_INTERVAL_MS } from "../limits.ts";
import type { ReplicaObserver } from "../observer.ts";
import type { PendingRequests } from "../peers/pending-requests.ts";
import type { DiskCapacity } from "../ports/disk-capacity.ts";
import type { PeerTransport, ShipLaneMessage, SnapshotManifest } from "../ports/peer-transport.ts";
import type { StateInstall, StateStore } from "../ports/state-store.ts";
import type { SourceRanking } from "../shipping/source-ranking.ts";
import { SnapshotFetch, type SnapshotProgress } from "../snapshots/snapshot-fetch.ts";
import type { RoleChange } from "./roles.ts";

export interface CatchUpOptions {
  readonly state: StateStore;
  readonly capacity: DiskCapacity;
  readonly transport: PeerTransport;
  readonly observer: ReplicaObserver;
  /** @returns whether the change will be made */
  readonly want: (change: RoleChange) => boolean;
  readonly onPersisted: () => void;
  readonly onFatal: (error: unknown) => void;
  readonly pendingRequests: PendingRequests;
  readonly ranking: Pick<SourceRanking, "sentSnapshot">;
}

interface Opening {
  readonly kind: "opening";
  readonly source: DatacenterId;
  readonly manifest: SnapshotManifest;
  /** Set once the store has opened the staging state. */
  install: StateInstall | null;
}

type Progress =
  | { readonly kind: "idle" }
  | Opening
  | { readonly kind: "fetching"; readonly transfer: SnapshotFetch; readonly install: StateInstall }
  | { readonly kind: "closing" };

export class CatchUp {
  readonly #options: CatchUpOptions;
  #progress: Progress = { kind: "idle" };
  #askedAtMs = createInstantMs(Number.NEGATIVE_INFINITY);

  constructor(options: CatchUpOptions) {
    this.#options = options;
  }

  /** Whether a snapshot transfer is in flight: the log needs no source meanwhile. */
  get isBusy(): boolean {
    return this.#progress.kind !== "idle";
  }

  /** Null unless a transfer is in flight. */
  get snapshotProgress(): SnapshotProgress | null {
    return this.#progress.kind === "fetching" ? this.#progress.transfer.progress : null;
  }

  get wakeAtMs(): InstantMs {
    return this.#progress.kind === "fetching"
      ? this.#progress.transfer.wakeAtMs
      : createInstantMs(Number.POSITIVE_INFINITY);
  }

  /** Requests a snapshot from a leader that has compacted the needed entries. Rate-limited. */
  ask(source: DatacenterId, now: InstantMs): void {
    if (!this.isBusy && !this.#options.capacity.isFull && now - this.#askedAtMs >= SNAPSHOT_ASK_INTERVAL_MS) {
      this.#askedAtMs = now;
      const subscription = this.#options.pendingRequests.ask(source, "snapshot");
      this.#options.transport.send(source, { kind: "snapshot_ask", subscription });
    }
  }

  /** Starts fetching an offered snapshot if it is ahead of the state. Precondition: it was requested. */
  offered(
    source: DatacenterId,
    { manifest }: Extract<ShipLaneMessage, { kind: "snapshot_offer" }>,
    { appliedIndex, ...at }: { readonly appliedIndex: LogIndex; readonly isLearner: boolean; readonly atMs: InstantMs },
  ): void {
    if (this.isBusy || manifest.base.index <= appliedIndex) {
      return;
    }
    const { state, observer, onPersisted, onFatal } = this.#options;
    const opening: Opening = { kind: "opening", source, manifest, install: null };
    this.#progress = opening;
    observer.event("snapshot_fetch", { source, index: manifest.base.index });
    observer.journal?.step("snapshot", manifest.base, at);
    state
      .beginInstall()
      .then((install) => this.#opened(opening, install), onFatal)
      .then(onPersisted, onFatal);
  }

  receive(
    from: DatacenterId,
    message: Extract<ShipLaneMessage, { kind: "snapshot_chunk" | "snapshot_gone" }>,
    now: InstantMs,
  ): void {
    if (this.#progress.kind === "fetching") {
      this.#progress.transfer.receive(from, message, now);
    }
  }

  /** Records a partial message from this source. */
  hear(from: DatacenterId, now: InstantMs): void {
    if (this.#progress.kind === "fetching" && this.#progress.transfer.source === from) {
      this.#progress.transfer.hear(now);
    }
  }

  tick(now: InstantMs): void {
    if (this.#progress.kind === "opening" && this.#progress.install !== null) {
      const { install, source, manifest } = this.#progress;
      const transfer = new SnapshotFetch({ source, manifest, install, transport: this.#options.transport, now });
      this.#progress = { kind: "fetching", install, transfer };
    }
    if (this.#progress.kind === "fetching") {
      this.#follow(this.#progress, now);
    }
  }

  /** Cancels the transfer in flight, before a role change. */
  cancel(): void {
    if (this.#progress.kind === "fetching") {
      this.#abort(this.#progress.install);
    } else if (this.#progress.kind === "opening" && this.#progress.install !== null) {
      this.#abort(this.#progress.install);
    } else if (this.#progress.kind === "opening") {
      this.#progress = { kind: "closing" };
    }
  }

  #opened(opening: Opening, install: StateInstall): void {
    if (this.#progress === opening) {
      opening.install = install;
    } else {
      this.#abort(install);
    }
  }

  #follow({ transfer, install }: Extract<Progress, { kind: "fetching" }>, now: InstantMs): void {
    const state = transfer.tick(now);
    switch (state.kind) {
      case "receiving":
        return;
      case "received":
        if (this.#options.want({ kind: "install", base: state.base, install })) {
          this.#options.ranking.sentSnapshot(transfer.source);
          this.#progress = { kind: "idle" };
        } else {
          this.#abort(install);
        }
        return;
      case "failed":
        this.#options.observer.event("snapshot_failed", { source: transfer.source, reason: state.reason });
        this.#abort(install);
        return;
    }
  }

  #abort(install: StateInstall): void {
    this.#progress = { kind: "closing" };
    install.abort().then(() => {
      this.#progress = { kind: "idle" };
      this.#options.onPersisted();
    }, this.#options.onFatal);
  }
}
