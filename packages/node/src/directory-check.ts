// Notices that the data directory, or a file that is written in it, was deleted, moved or replaced. Writes to the open files still
// succeed then, but a restart would not find them. The process keeps running, because those files may be the last copy of the data.
import type { Replica } from "@kvorum/replica";
import type { LmdbStores } from "@kvorum/storage";
import type { Logger } from "pino";

/** How often a node checks that its data directory still exists, in ms. It may acknowledge writes for this long after a deletion. */
const DIRECTORY_CHECK_INTERVAL_MS = 1_000;

interface DirectoryCheckOptions {
  readonly dataDirectory: string;
  readonly stores: Pick<LmdbStores, "isHeld" | "onLogFlushed">;
  readonly logger: Pick<Logger, "error">;
  readonly onFatal: (error: unknown) => void;
}

type CheckedReplica = Pick<Replica, "directoryLost" | "stop">;

export class DirectoryCheck implements Disposable {
  readonly #options: DirectoryCheckOptions;
  #running: { readonly replica: CheckedReplica; readonly timer: NodeJS.Timeout } | null = null;
  #isLost = false;

  constructor(options: DirectoryCheckOptions) {
    this.#options = options;
  }

  /** A flush is checked before the replica learns of it, so that no write to a replaced file is acknowledged. */
  start(replica: CheckedReplica): void {
    this.#running = { replica, timer: setInterval(() => this.#check(), DIRECTORY_CHECK_INTERVAL_MS).unref() };
    this.#options.stores.onLogFlushed(() => this.#check());
  }

  /** Handles the replica's fatal errors. A new log file or a checkpoint may fail for the missing directory before the next check. */
  fail(error: unknown): void {
    this.#check();
    if (this.#isLost) {
      this.#options.logger.error({ err: error }, "replica_stopped");
      this.#running?.replica.stop();
    } else {
      this.#options.onFatal(error);
    }
  }

  [Symbol.dispose](): void {
    clearInterval(this.#running?.timer);
    this.#running = null;
  }

  #check(): void {
    if (this.#running !== null && !this.#isLost && !this.#isInPlace()) {
      const { logger, dataDirectory } = this.#options;
      this.#isLost = true;
      logger.error({ dataDirectory, remedy: "run kvorum doctor before you stop this node" }, "data_directory_lost");
      this.#running.replica.directoryLost();
    }
  }

  #isInPlace(): boolean {
    try {
      return this.#options.stores.isHeld();
    } catch {
      return true; // An error such as a missing permission says nothing about the files, which are open.
    }
  }
}
