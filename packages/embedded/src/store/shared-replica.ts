// A store's replica, reference-counted among its users in this process.

import { randomBytes } from "node:crypto";
import { bytesToHex, KvorumError, parseClientId } from "@kvorum/base";
import type { Gateway } from "@kvorum/kv";
import type { Replica, ReplicaSettings } from "@kvorum/replica";
import type { Stores } from "@kvorum/storage";
import { createLocalClock } from "./local-clock.ts";
import { openLocalReplica } from "./local-replica.ts";
import { LocalSubmitter } from "./local-submitter.ts";
import { createQueueingGateway } from "./queueing-gateway.ts";

const CLIENT_ID_BYTES = 16;

export interface SharedReplicaOptions {
  /** Closed by `onEnd`, or when the replica does not open. */
  readonly stores: Stores;
  readonly settings: ReplicaSettings;
  /** Called once, when the last user has closed it. */
  readonly onEnd: () => void;
}

export class SharedReplica {
  /** For a backup. */
  readonly state: Stores["state"];
  readonly #replica: Replica;
  readonly #gateway: Gateway;
  readonly #onEnd: () => void;
  readonly #users = new Set<LocalSubmitter>();
  /** The fatal error that stopped it; null while it runs. */
  #failure: KvorumError | null = null;

  /** @throws KvorumError data_corrupt, disk_full, disk_failed */
  static async open({ stores, settings, onEnd }: SharedReplicaOptions): Promise<SharedReplica> {
    try {
      const onFatal = (error: unknown): void => shared.#fail(KvorumError.from(error));
      const replica = await openLocalReplica({ stores, settings, clock: createLocalClock(), onFatal });
      const shared = new SharedReplica(replica, stores.state, onEnd);
      return shared;
    } catch (error) {
      await stores.close();
      throw error;
    }
  }

  private constructor(replica: Replica, state: Stores["state"], onEnd: () => void) {
    this.state = state;
    this.#replica = replica;
    this.#gateway = createQueueingGateway(replica);
    this.#onEnd = onEnd;
  }

  get status(): Replica["status"] {
    return this.#replica.status;
  }

  /** Precondition: it has not ended. */
  join(): LocalSubmitter {
    const user: LocalSubmitter = new LocalSubmitter({
      clientId: parseClientId(bytesToHex(randomBytes(CLIENT_ID_BYTES))),
      gateway: this.#gateway,
      onClose: () => this.#leave(user),
    });
    this.#users.add(user);
    if (this.#failure !== null) {
      user.fail(this.#failure);
    }
    return user;
  }

  #fail(error: KvorumError): void {
    this.#failure = error;
    for (const user of this.#users) {
      user.fail(error);
    }
  }

  #leave(user: LocalSubmitter): void {
    this.#users.delete(user);
    if (this.#users.size === 0) {
      this.#replica.stop();
      this.#onEnd();
    }
  }
}
