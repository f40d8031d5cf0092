// A store's replica, reference-counted among its users in this process. If its state is corrupt, it is reopened, which repairs the
// state from the checkpoint and the log; operations wait meanwhile.

import { randomBytes } from "node:crypto";
import { bytesToHex, KvorumError, parseClientId, WeightedSemaphore } from "@kvorum/base";
import type { ClientContext, Gateway, Operation, Outcome } from "@kvorum/kv";
import { TIMEOUT_MS_DEFAULT } from "@kvorum/kv";
import { isStateCorrupt, type Replica, type ReplicaSettings, sizeOfWrite } from "@kvorum/replica";
import type { Stores } from "@kvorum/storage";
import { IN_FLIGHT_BYTES_MAX, OPERATION_BYTES_MIN } from "../limits.ts";
import { createLocalClock } from "./local-clock.ts";
import { LOCAL_REGION, openLocalReplica } from "./local-replica.ts";
import { LocalSubmitter } from "./local-submitter.ts";

const CLIENT_ID_BYTES = 16;

export interface SharedReplicaOptions {
  readonly openStores: () => Promise<Stores>;
  readonly settings: ReplicaSettings;
  /** Called once, when the last user has closed it, with the closing of its stores. */
  readonly onEnd: (closed: Promise<void>) => void;
}

interface Opened {
  readonly stores: Stores;
  readonly replica: Replica;
}

interface Submission {
  readonly operation: Operation;
  readonly context: ClientContext;
  readonly onOutcome: (outcome: Outcome) => void;
}

export class SharedReplica {
  readonly #options: SharedReplicaOptions;
  readonly #gateway = createQueueingGateway({
    submit: (operation, context, onOutcome) => this.#submit({ operation, context, onOutcome }),
  });
  readonly #users = new Set<LocalSubmitter>();
  readonly #inFlight = new Set<Submission>();
  #opened: Opened;
  /** Never rejects. */
  #repair: Promise<void> | null = null;
  /** The fatal error that stopped it; null while it runs. */
  #failure: KvorumError | null = null;

  /** @throws KvorumError data_corrupt, disk_full, disk_failed; whatever `openStores` throws */
  static async open(options: SharedReplicaOptions): Promise<SharedReplica> {
    const onFatal = (error: unknown): void => shared.#fail(error);
    const opened = await openReplica(options, onFatal).catch((error: unknown) =>
      isStateCorrupt(error) ? openReplica(options, onFatal) : Promise.reject(error),
    );
    const shared = new SharedReplica(options, opened);
    return shared;
  }

  private constructor(options: SharedReplicaOptions, opened: Opened) {
    this.#options = options;
    this.#opened = opened;
  }

  /** The state store, which a backup reads directly. */
  get state(): Stores["state"] {
    return this.#opened.stores.state;
  }

  get status(): Replica["status"] {
    return this.#opened.replica.status;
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

  #submit(submission: Submission): void {
    this.#inFlight.add(submission);
    if (this.#repair === null) {
      this.#opened.replica.submit(submission.operation, submission.context, (outcome) => {
        this.#inFlight.delete(submission);
        submission.onOutcome(outcome);
      });
    }
  }

  #fail(thrown: unknown): void {
    if (!isStateCorrupt(thrown)) {
      this.#stopFor(thrown);
    } else if (this.#repair === null && this.#failure === null && this.#users.size > 0) {
      process.emitWarning(`${thrown.message}; repairing it from the checkpoint and the log`, { code: thrown.code });
      this.#repair = this.#reopen().catch((error: unknown) => this.#stopFor(error));
      this.#failWrites(thrown);
    }
  }

  #stopFor(thrown: unknown): void {
    this.#failure = KvorumError.from(thrown);
    for (const user of this.#users) {
      user.fail(this.#failure);
    }
  }

  /** Fails the in-flight writes. They may be in the log, so they cannot be retried. */
  #failWrites({ message }: KvorumError): void {
    for (const submission of [...this.#inFlight]) {
      if (submission.operation.kind === "commit" || submission.operation.kind === "drop_database") {
        this.#inFlight.delete(submission);
        submission.onOutcome({ kind: "failed", code: "outcome_unknown", message, leader: null });
      }
    }
  }

  async #reopen(): Promise<void> {
    this.#opened.replica.stop();
    await this.#opened.stores.close().catch(() => undefined); // with the same error
    const { promise: failed, reject } = Promise.withResolvers<never>();
    this.#opened = await openReplica(this.#options, (error) => (this.#repair ? reject(error) : this.#fail(error)));
    const { replica } = this.#opened;
    const context = { clientRegion: LOCAL_REGION, isConnected: () => true };
    const submit = (operation: Operation): Promise<Outcome> =>
      new Promise((resolve) => replica.submit(operation, context, resolve));
    await Promise.race([untilRecovered(replica, submit), failed]);
    this.#repair = null;
    for (const submission of [...this.#inFlight]) {
      this.#submit(submission);
    }
  }

  #leave(user: LocalSubmitter): void {
    this.#users.delete(user);
    if (this.#users.size === 0) {
      const close = (): Promise<void> => {
        this.#opened.replica.stop();
        return this.#opened.stores.close();
      };
      this.#options.onEnd(this.#repair?.then(close) ?? close());
    }
  }
}

/** An empty strong read succeeds once the replica leads and has applied its log. That may take any time, as long as it advances. */
export async function untilRecovered(
  replica: Pick<Replica, "status">,
  submit: (operation: Operation) => Promise<Outcome>,
): Promise<void> {
  for (;;) {
    const { appliedIndex } = replica.status;
    const consistency = { level: "strong" } as const;
    const outcome = await submit({ kind: "read", ranges: [], consistency, timeoutMs: TIMEOUT_MS_DEFAULT });
    if (outcome.kind !== "failed") {
      return;
    }
    if (outcome.code !== "deadline_exceeded" || replica.status.appliedIndex === appliedIndex) {
      throw new KvorumError(outcome.code, outcome.message);
    }
  }
}

async function openReplica(
  { openStores, settings }: SharedReplicaOptions,
  onFatal: (error: unknown) => void,
): Promise<Opened> {
  const stores = await openStores();
  try {
    return { stores, replica: await openLocalReplica({ stores, settings, clock: createLocalClock(), onFatal }) };
  } catch (error) {
    await stores.close().catch(() => undefined); // the first error is the cause
    throw error;
  }
}

/**
 * A replica refuses operations when it is overloaded. A store's callers are in this process, so they wait instead.
 * An operation's timeout starts when it leaves the queue.
 */
function createQueueingGateway(replica: Gateway): Gateway {
  const queue = new WeightedSemaphore(IN_FLIGHT_BYTES_MAX);
  return {
    submit(operation, context, onOutcome) {
      // Long polls would occupy a slot, and a lease must be renewed in time.
      if (operation.kind === "watch" || operation.kind === "queue") {
        replica.submit(operation, context, onOutcome);
        return;
      }
      const sizeBytes = Math.max(OPERATION_BYTES_MIN, operation.kind === "commit" ? sizeOfWrite(operation.write) : 0);
      queue.enter(sizeBytes, () =>
        replica.submit(operation, context, (outcome) => {
          onOutcome(outcome);
          queue.leave(sizeBytes);
        }),
      );
    },
  };
}
