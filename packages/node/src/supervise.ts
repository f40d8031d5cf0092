// Runs a node, and restarts it within the process when its state is corrupt: opening the stores again repairs the state.
import { isStateCorrupt } from "@kvorum/replica";
import type { Logger } from "pino";
import type { NodeConfig } from "./config.ts";

/** A node exits if its state is corrupt again within this many ms of the start of a repair. */
const REPAIR_INTERVAL_MS_MIN = 60_000;

import { type RunningNode, startNode } from "./start-node.ts";

interface SupervisorOptions {
  /** Called for a restart, since settings can be changed while a node runs. */
  readonly readConfig: () => NodeConfig;
  readonly logger: Logger;
  readonly onFatal: (error: unknown) => void;
}

export class Supervisor {
  readonly #options: SupervisorOptions;
  #node: Promise<RunningNode> | undefined;
  #isRepairing = false;
  #repairs = 0;
  #repairedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: SupervisorOptions) {
    this.#options = options;
  }

  /** @throws the errors of startNode */
  async start(config: NodeConfig): Promise<void> {
    this.#node = this.#startNode(config).catch((error: unknown) => {
      if (!this.#beginRepair(error)) {
        throw error;
      }
      return this.#startNode(config);
    });
    await this.#node;
  }

  async stop(): Promise<void> {
    await (await this.#node)?.stop();
  }

  /** Handles every fatal error of the node. */
  fail(error: unknown): void {
    // Every component that uses a corrupt state reports the same failure.
    if (this.#isRepairing && isStateCorrupt(error)) {
      return;
    }
    if (this.#node === undefined || !this.#beginRepair(error)) {
      this.#options.onFatal(error);
      return;
    }
    this.#node = this.#node.then((node) => node.abort()).then(() => this.#startNode(this.#options.readConfig()));
    this.#node.catch(this.#options.onFatal);
  }

  /** Corruption that recurs immediately has a cause that a repair does not fix, such as faulty memory. */
  #beginRepair(error: unknown): boolean {
    if (!isStateCorrupt(error) || performance.now() - this.#repairedAtMs < REPAIR_INTERVAL_MS_MIN) {
      return false;
    }
    this.#options.logger.error({ err: error }, "state_corrupt");
    this.#isRepairing = true;
    this.#repairs += 1;
    this.#repairedAtMs = performance.now();
    return true;
  }

  async #startNode(config: NodeConfig): Promise<RunningNode> {
    const node = await startNode(config, this.#options.logger, (error) => this.fail(error), this.#repairs);
    this.#isRepairing = false;
    return node;
  }
}
