// Notices that the data directory was deleted, moved or replaced. Writes to its open files still succeed then, but a restart would not
// find them. The process keeps running, because those files may be the last copy of the data.
import { closeSync, fstatSync, openSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Replica } from "@kvorum/replica";
import type { Logger } from "pino";
import { DIRECTORY_CHECK_INTERVAL_MS } from "./limits.ts";

/** Any other error, such as a lack of file descriptors, says nothing about the directory. */
const MISSING_CODES = ["ENOENT", "ENOTDIR", "ESTALE"];

interface DirectoryCheckOptions {
  readonly dataDirectory: string;
  readonly logger: Pick<Logger, "error">;
  readonly onFatal: (error: unknown) => void;
}

type CheckedReplica = Pick<Replica, "directoryLost" | "stop">;

export class DirectoryCheck implements Disposable {
  readonly #options: DirectoryCheckOptions;
  readonly #logFiles: string;
  /** Kept open, so that its inode number neither changes nor is reused. */
  readonly #descriptor: number;
  #running: { readonly replica: CheckedReplica; readonly timer: NodeJS.Timeout } | null = null;
  #isLost = false;

  /** Precondition: the stores are open. */
  constructor(options: DirectoryCheckOptions) {
    this.#options = options;
    this.#logFiles = join(options.dataDirectory, "log", "files");
    this.#descriptor = openSync(this.#logFiles, "r");
  }

  start(replica: CheckedReplica): void {
    this.#running = { replica, timer: setInterval(() => this.#check(), DIRECTORY_CHECK_INTERVAL_MS).unref() };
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
    closeSync(this.#descriptor);
  }

  #check(): void {
    if (this.#running !== null && !this.#isLost && this.#isLogMissing()) {
      const { logger, dataDirectory } = this.#options;
      this.#isLost = true;
      logger.error({ dataDirectory, remedy: "run kvorum doctor before you stop this node" }, "data_directory_lost");
      this.#running.replica.directoryLost();
    }
  }

  #isLogMissing(): boolean {
    try {
      const found = statSync(this.#logFiles, { bigint: true });
      const opened = fstatSync(this.#descriptor, { bigint: true });
      return found.ino !== opened.ino || !readdirSync(this.#logFiles).some((name) => name.endsWith(".log"));
    } catch (error) {
      return MISSING_CODES.includes((error as NodeJS.ErrnoException).code ?? "");
    }
  }
}
