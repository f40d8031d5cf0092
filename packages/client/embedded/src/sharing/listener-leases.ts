// Renews the leases of clients whose queue handlers block their thread, with the HeldMessages that a node uses for its own clients.
//
// A lease must outlast the connection and the holder, since a blocked listener cannot connect again. So each listener's messages are
// recorded in a file, from which the next holder continues. The files need no flush: no listener survives a power failure.
import { closeSync, constants, openSync, readdirSync, readFileSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";
import { bytesToHex, createInstantMs, hexToBytes } from "@kvorum/base";
import { versionstampFromBytes } from "@kvorum/keyspace";
import type { DeliveryId, Gateway, Operation } from "@kvorum/kv";
import { realTime } from "@kvorum/runtime";
import { createWallClock, HeldMessages } from "@kvorum/transport";
import { LOCAL_REGION } from "../limits.ts";
import { isSocketAddress, lockedDirectoryOf, removeSocketFiles, type SocketAddress } from "./holder-address.ts";
import { pingListener } from "./listener-socket.ts";
import { createOffer, listOffers, readOffer, removeOffer } from "./offer-files.ts";

type QueueOperation = Pick<Extract<Operation, { readonly kind: "queue" }>, "step" | "database">;

/** The first line of a file. What follows it is the rest of a longer, earlier record. */
interface ListenerRecord extends SocketAddress {
  readonly formatVersion: typeof FORMAT_VERSION;
  readonly messages: readonly (readonly [database: string, ...RecordedId])[];
}

/** The contents of an offer's file. */
interface OfferRecord {
  readonly formatVersion: typeof FORMAT_VERSION;
  readonly listener: string;
  readonly messages: readonly RecordedId[];
}

type RecordedId = readonly [versionstamp: string, position: number, delivery: number];

interface Listener {
  readonly address: SocketAddress;
  readonly held: HeldMessages;
  /** The names of its offers' files, by their first message. The listener may have removed them. */
  readonly offers: Map<string, string>;
  cancelPing?: () => void;
}

const FORMAT_VERSION = 1;
const FILE_PREFIX = "listener-";
const CONTEXT = { clientRegion: LOCAL_REGION };
/** Not the replica's clock, which stands still while the thread is blocked: leases expire by wall time. */
const CLOCK = createWallClock({ keepsAlive: false, now: () => createInstantMs(realTime.nowMs()) });

export class ListenerLeases {
  readonly #storeDirectory: string;
  readonly #directory: string;
  readonly #gateway: Gateway;
  /** By name. Those that hold messages. */
  readonly #listeners = new Map<string, Listener>();
  #isClosed = false;

  constructor(storeDirectory: string, gateway: Gateway) {
    this.#storeDirectory = storeDirectory;
    this.#directory = join(lockedDirectoryOf(storeDirectory), "holder");
    this.#gateway = gateway;
  }

  /** Continues for the listeners of earlier holders. A new holder expires no lease during its first five seconds. */
  adoptRecorded(): void {
    for (const name of attempt(() => readdirSync(this.#directory))?.filter((it) => it.startsWith(FILE_PREFIX)) ?? []) {
      const path = join(this.#directory, name);
      if (attempt(() => this.#adopt(JSON.parse(readFileSync(path, "utf8").split("\n", 1).join()))) !== true) {
        attempt(() => rmSync(path));
      }
    }
    for (const name of attempt(() => listOffers(this.#storeDirectory)) ?? []) {
      if (attempt(() => this.#adoptOffer(name, JSON.parse(readOffer(this.#storeDirectory, name)))) !== true) {
        removeOffer(this.#storeDirectory, name);
      }
    }
  }

  /** Takes note of a delivery that is about to be sent. @returns the name of its offer, unless the disk is full */
  offer(
    address: SocketAddress,
    operation: QueueOperation,
    deliveries: readonly DeliveryId[],
    onWithdrawn: () => void,
  ): string | undefined {
    this.observe(address, operation, deliveries);
    const messages = deliveries.map(recordedIdOf);
    const record: OfferRecord = { formatVersion: FORMAT_VERSION, listener: address.name, messages };
    const name = this.#isClosed ? undefined : createOffer(this.#storeDirectory, JSON.stringify(record));
    if (name !== undefined) {
      this.#adoptOffer(name, record, onWithdrawn);
    }
    return name;
  }

  /** Takes note of a listener's step that has succeeded. */
  observe(address: SocketAddress, operation: QueueOperation, taken: readonly DeliveryId[]): void {
    if (!this.#isClosed && (operation.step.kind !== "take" || taken.length > 0)) {
      const listener = this.#provideListener(address);
      listener.held.observe(operation, CONTEXT, taken);
      this.#record(listener);
    }
  }

  /** The listener may have ended, or may connect again. */
  disconnected(address: SocketAddress): void {
    if (!this.#isClosed) {
      pingListener(address, (result) => result === "ended" && this.#ended(address));
    }
  }

  /** Leaves the files to the next holder. */
  close(): void {
    this.#isClosed = true;
    for (const { held, cancelPing } of this.#listeners.values()) {
      held.end();
      cancelPing?.();
    }
  }

  #adopt({ formatVersion, name, nameLengths, messages }: ListenerRecord): boolean {
    if (formatVersion !== FORMAT_VERSION || !isSocketAddress({ name, nameLengths })) {
      return false;
    }
    const { held } = this.#provideListener({ name, nameLengths });
    for (const [database, ...id] of messages) {
      held.observe({ database, step: { kind: "keep", deliveries: [deliveryIdFrom(id)] } }, CONTEXT, []);
    }
    return true;
  }

  #adoptOffer(name: string, record: OfferRecord, onWithdrawn?: () => void): boolean {
    const listener = this.#listeners.get(record.listener);
    if (record.formatVersion !== FORMAT_VERSION || listener === undefined) {
      return false;
    }
    const deliveries = record.messages.map(deliveryIdFrom);
    let isWithdrawn: boolean | undefined;
    const withdraw = (): boolean => {
      if (isWithdrawn === undefined) {
        isWithdrawn = removeOffer(this.#storeDirectory, name) === "removed";
        if (isWithdrawn) {
          // Out of the record, since the next holder would take the missing file for the listener's doing.
          const released = deliveries.map((id) => ({ ...id, ok: false }));
          this.observe(listener.address, { step: { kind: "finish", deliveries: released } }, []);
          onWithdrawn?.();
        }
      }
      return isWithdrawn;
    };
    listener.offers.set(String(record.messages[0]), name);
    return listener.held.offer(deliveries, withdraw);
  }

  #provideListener(address: SocketAddress): Listener {
    const connection = {
      pingProcess: (onAnswer: () => void) => this.#ping(listener, onAnswer),
      pingHost: (onAnswer: () => void) => onAnswer(),
    };
    const listener: Listener = this.#listeners.getOrInsertComputed(address.name, () => ({
      address,
      held: new HeldMessages({ gateway: this.#gateway, connection, clock: CLOCK }),
      offers: new Map(),
    }));
    return listener;
  }

  #ping(listener: Listener, onAnswer: () => void): void {
    listener.cancelPing?.();
    listener.cancelPing = pingListener(listener.address, (result) => {
      if (result === "answered") {
        onAnswer();
        this.#record(listener);
      } else {
        this.#ended(listener.address);
      }
    });
  }

  #ended(address: SocketAddress): void {
    attempt(() => removeSocketFiles(address));
    const listener = this.#listeners.get(address.name);
    if (listener !== undefined && !this.#isClosed) {
      listener.held.end();
      this.#record(listener);
    }
  }

  /** Without the file, as on a full disk, the leases last only as long as this holder. */
  #record({ address, held, offers, cancelPing }: Listener): void {
    const path = join(this.#directory, FILE_PREFIX + address.name);
    const messages = held.messages.map(({ database, id }) => [database, ...recordedIdOf(id)] as const);
    // An offer's messages are released together, unless the listener has taken them. So the first stands for all.
    const heldIds = new Set(messages.map(([, ...id]) => String(id)));
    for (const [id, name] of [...offers].filter(([first]) => !heldIds.has(first))) {
      removeOffer(this.#storeDirectory, name);
      offers.delete(id);
    }
    if (messages.length === 0) {
      held.end();
      cancelPing?.();
      this.#listeners.delete(address.name);
      attempt(() => rmSync(path));
      return;
    }
    const record: ListenerRecord = { formatVersion: FORMAT_VERSION, ...address, messages };
    attempt(() => {
      // In place and in one write, so that a killed holder leaves a whole record.
      const descriptor = openSync(path, constants.O_WRONLY | constants.O_CREAT | constants.O_NOFOLLOW);
      try {
        writeSync(descriptor, `${JSON.stringify(record)}\n`, 0);
      } finally {
        closeSync(descriptor);
      }
    });
  }
}

function recordedIdOf({ versionstamp, position, delivery }: DeliveryId): RecordedId {
  return [bytesToHex(versionstamp), position, delivery];
}

function deliveryIdFrom([hex, position, delivery]: RecordedId): DeliveryId {
  return { versionstamp: versionstampFromBytes(hexToBytes(hex)), position, delivery };
}

/** The records only prevent a second delivery, which the queue's contract allows. So no failure of theirs stops the store. */
function attempt<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
