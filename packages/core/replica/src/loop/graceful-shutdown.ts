// Graceful shutdown: the replica releases its learners, transfers leadership, stops accepting operations, and answers those in flight.
// Operations that arrive during the transfer are forwarded to the next leader.
//
// A replica that has lost its data directory shuts down too, but it fails every operation at once: its flushes are no longer durable.
import type { DatacenterId, InstantMs } from "@kvorum/base";
import type { Request } from "../requests/request.ts";
import type { Router } from "../requests/router.ts";
import { type LeavingRole, ShutdownTransfer, type ShutdownTransferOptions } from "../roles/shutdown-transfer.ts";

export interface GracefulShutdownOptions extends ShutdownTransferOptions {
  readonly router: Router;
}

type Phase =
  | { readonly kind: "running" }
  | { readonly kind: "handing_over"; readonly handOver: ShutdownTransfer }
  | { readonly kind: "draining" }
  | { readonly kind: "stopped" };

export class GracefulShutdown {
  readonly #options: GracefulShutdownOptions;
  readonly #drained = Promise.withResolvers<void>();
  #phase: Phase = { kind: "running" };
  #isDirectoryLost = false;

  constructor(options: GracefulShutdownOptions) {
    this.#options = options;
  }

  /** Whether shutdown has begun: peers should not start to rely on this replica. */
  get isInProgress(): boolean {
    return this.#phase.kind !== "running";
  }

  /** Stopped permanently. */
  get isStopped(): boolean {
    return this.#phase.kind === "stopped";
  }

  get isDirectoryLost(): boolean {
    return this.#isDirectoryLost;
  }

  /** A replica without its directory runs only to transfer leadership, since its acknowledgements must not count for a quorum. */
  get mustStop(): boolean {
    return this.#isDirectoryLost && this.#phase.kind === "draining";
  }

  /** When the next iteration is due at the latest. */
  get wakeAtMs(): number {
    return this.#phase.kind === "handing_over" ? this.#phase.handOver.giveUpAtMs : Number.POSITIVE_INFINITY;
  }

  /** Resolves when every operation is answered. Idempotent. */
  begin(now: InstantMs): Promise<void> {
    if (this.#phase.kind === "running") {
      this.#phase = { kind: "handing_over", handOver: new ShutdownTransfer(this.#options, now) };
    }
    return this.#drained.promise;
  }

  directoryLost(now: InstantMs): void {
    this.#isDirectoryLost = true;
    void this.begin(now);
    this.#options.router.failAll("shutting_down", this.description);
    this.#drained.resolve();
  }

  /** Stops immediately, whether or not draining has finished. */
  stop(): void {
    this.#phase = { kind: "stopped" };
  }

  /**
   * Rejects an operation that arrives too late, with a leader hint for the client or peer to retry at.
   * @returns whether it was rejected
   */
  refuse(request: Request, leader: DatacenterId | null): boolean {
    if (this.#phase.kind === "running" || (this.#phase.kind === "handing_over" && !this.#isDirectoryLost)) {
      return false;
    }
    const code = request.fromPeer ? "not_leader" : "shutting_down";
    request.fail(code, `operation refused: ${this.description}`, leader === this.#options.self ? null : leader);
    return true;
  }

  /** Called early in an iteration. @param role null while it is unavailable: there is nothing to transfer */
  handOver(role: LeavingRole | null, now: InstantMs): void {
    if (this.#phase.kind === "handing_over" && (role === null || this.#phase.handOver.advance(role, now))) {
      this.#phase = { kind: "draining" };
    }
  }

  /** Called late in an iteration. Does not wait for long polls: their callers retry elsewhere. */
  endIfDrained(): void {
    if (this.#phase.kind === "draining") {
      this.#options.router.failParked("shutting_down", this.description);
      if (this.#options.router.openCount === 0) {
        this.#drained.resolve();
      }
    }
  }

  get description(): string {
    const { self } = this.#options;
    return this.#isDirectoryLost
      ? `the data directory of ${self} was deleted, moved or replaced; run kvorum doctor before you stop that node`
      : `${self} is stopping`;
  }
}
