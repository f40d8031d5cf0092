// A state being received: a separate environment that replaces the active one when complete.
import { assert, compareBytes, type KvorumError } from "@kvorum/base";
import type { StateInstall, StateRow } from "@kvorum/replica";
import { assertStateKey } from "../state-guard.ts";
import type { StateEnvironment } from "./state-environment.ts";

/** The store's callbacks for an install. */
export interface InstallActions {
  readonly open: () => Promise<StateEnvironment>;
  /** Replaces the store's environment with this one, which the store then owns. */
  readonly ingest: (environment: StateEnvironment) => Promise<void>;
  readonly discard: (environment: StateEnvironment) => Promise<void>;
  /** @throws KvorumError disk_full — the environment has no space to grow */
  readonly checkSpace: (environment: StateEnvironment) => void;
  /** Fails the store unless the error is a lack of space, and returns the error to throw. */
  readonly fail: (error: unknown, attempt: string) => KvorumError;
  readonly onEnd: () => void;
}

export class LmdbStateInstall implements StateInstall {
  readonly #actions: InstallActions;
  /** Undefined before begin, and after it was handed over or discarded. */
  #environment: StateEnvironment | undefined;
  readonly #lastKeys = new Map<StateRow["table"], Uint8Array>();

  constructor(actions: InstallActions) {
    this.#actions = actions;
  }

  async begin(): Promise<void> {
    await this.#guarded("begin to receive a state", async () => {
      this.#environment = await this.#actions.open();
    });
  }

  put(rows: readonly StateRow[]): void {
    const environment = this.#mustBeOpen();
    for (const { key } of rows) {
      assertStateKey(key);
    }
    try {
      environment.transact(() => {
        for (const { table, key, value } of rows) {
          // Appended rows fill their pages, so the copy is no larger than its source.
          const isLast = compareBytes(key, this.#lastKeys.get(table) ?? new Uint8Array(0)) > 0;
          environment[isLast ? "append" : "put"](table, key, value);
          if (isLast) {
            this.#lastKeys.set(table, key);
          }
        }
      });
    } catch (error) {
      throw this.#actions.fail(error, "write a received state");
    }
    this.#actions.checkSpace(environment);
  }

  async finish(): Promise<void> {
    const environment = this.#mustBeOpen();
    this.#environment = undefined;
    await this.#guarded("install a received state", () => this.#actions.ingest(environment)).finally(
      this.#actions.onEnd,
    );
  }

  async abort(): Promise<void> {
    const environment = this.#environment;
    this.#environment = undefined;
    if (environment !== undefined) {
      await this.#guarded("discard a received state", () => this.#actions.discard(environment));
      this.#actions.onEnd();
    }
  }

  #mustBeOpen(): StateEnvironment {
    assert(this.#environment !== undefined, "a received state was finished or aborted already");
    return this.#environment;
  }

  async #guarded(attempt: string, work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      throw this.#actions.fail(error, attempt);
    }
  }
}
