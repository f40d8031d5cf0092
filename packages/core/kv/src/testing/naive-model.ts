// A naive reference model of the state machine: Maps, one command at a time, no rows, transactions or timers. The
// property tests compare the real one against it.
import { bytesToHex, type ClientId, crc32Of } from "@kvorum/base";
import { compareVersionstamps, type Versionstamp, versionstampedKey, versionstampToHex } from "@kvorum/keyspace";
import { arithmeticResult } from "../apply/arithmetic.ts";
import { COMMIT_WINDOW_MAX, EPHEMERAL_DATABASE_PREFIX, EPHEMERAL_IDLE_MS, QUEUE_LEASE_MS } from "../limits.ts";
import type {
  AtomicWrite,
  Check,
  Command,
  CommandResult,
  CommitId,
  Delivery,
  DeliveryId,
  EncodedValue,
  Enqueue,
  LeaseRule,
  QueueStep,
} from "../operations/command.ts";

/** The longest pause after each expired lease but the last. */
const PAUSE_BOUNDS_S = [0, 3, 15, 63, 255, 1_023, 4_095, 16_383, 65_535, 262_143, 1_048_575];

interface NaiveRecord {
  readonly value: EncodedValue;
  readonly versionstamp: Versionstamp;
  readonly expireAtMs: number | null;
}

interface NaiveMessage {
  readonly enqueue: Enqueue;
  readonly versionstamp: Versionstamp;
  readonly position: number;
  delivery: number;
  failures: number;
  silent: number;
  isIsolated?: boolean;
  /** The due time while waiting; otherwise the lease expiry. */
  atMs: number;
  state: "waiting" | "leased" | "confirmed";
}

export interface NaiveDatabase {
  readonly madeAt: number;
  /** By key in hex. */
  records: Map<string, NaiveRecord>;
  readonly queue: Set<NaiveMessage>;
  usedAtMs: number;
}

interface Client {
  lastUsed: Versionstamp;
  floor: number;
  readonly results: Map<number, CommandResult>;
}

interface Moment {
  readonly versionstamp: Versionstamp;
  readonly nowMs: number;
}

export class NaiveModel {
  readonly databases = new Map<string, NaiveDatabase>();
  readonly #clients = new Map<ClientId, Client>();
  readonly #clientsMax: number;
  #made = 0;

  constructor(clientsMax: number) {
    this.#clientsMax = clientsMax;
  }

  apply(command: Command, moment: Moment): CommandResult {
    switch (command.kind) {
      case "write":
        return this.#applyOnce(command.write, moment);
      case "queue":
        return { kind: "queue", deliveries: this.#step(command.database, command.step, moment) };
      case "sweep":
        this.#sweep(moment, command.leaseRule);
        return { kind: "done" };
      case "drop_database":
        this.databases.delete(command.database);
        return { kind: "done" };
    }
  }

  /** When the first waiting message of a queue is due. */
  readyAtMs(database: string): number | null {
    const waiting = [...(this.databases.get(database)?.queue ?? [])].filter(({ state }) => state === "waiting");
    return waiting.length === 0 ? null : Math.min(...waiting.map(({ atMs }) => atMs));
  }

  #applyOnce(write: AtomicWrite, moment: Moment): CommandResult {
    if (write.commitId === null) {
      return this.#execute(write, moment);
    }
    const { sequence } = write.commitId;
    const client = this.#clientOf(write.commitId, moment.versionstamp);
    if (sequence < client.floor) {
      return { kind: "sequence_reused" };
    }
    return client.results.getOrInsertComputed(sequence, () => this.#execute(write, moment));
  }

  /** Works on a copy of the records, which is kept only if the write succeeds. */
  #execute(write: AtomicWrite, { versionstamp, nowMs }: Moment): CommandResult {
    const name = write.database ?? "";
    const former = this.databases.get(name);
    const records = new Map(former?.records);
    const failedChecks = write.checks.flatMap((check, index) => (holds(records, check) ? [] : [index]));
    if (failedChecks.length > 0) {
      return { kind: "check_failed", failedChecks };
    }
    for (const mutation of write.mutations) {
      const key = bytesToHex(mutation.key);
      if (mutation.kind === "delete") {
        records.delete(key);
      } else if (mutation.kind === "set" || mutation.kind === "set_versionstamped") {
        const suffixed = mutation.kind === "set" ? key : bytesToHex(versionstampedKey(mutation.key, versionstamp));
        records.set(suffixed, { value: mutation.value, versionstamp, expireAtMs: mutation.expireAtMs ?? null });
      } else {
        const result = arithmeticResult(mutation, records.get(key)?.value);
        if (!result.ok) {
          return { kind: "invalid", message: result.message };
        }
        records.set(key, { value: result.value, versionstamp, expireAtMs: null });
      }
    }
    const database = this.#use(name, nowMs);
    database.records = records;
    for (const [position, enqueue] of (write.enqueues ?? []).entries()) {
      const counts = { delivery: 0, failures: 0, silent: 0 };
      database.queue.add({ enqueue, versionstamp, position, ...counts, atMs: enqueue.deliverAtMs, state: "waiting" });
    }
    return { kind: "committed", versionstamp };
  }

  #step(name: string, step: QueueStep, moment: Moment): Delivery[] {
    if (!this.databases.has(name)) {
      return [];
    }
    const database = this.#use(name, moment.nowMs);
    if (step.kind === "take") {
      return take(database, step.messagesMax, moment);
    }
    for (const delivery of step.deliveries) {
      const message = [...database.queue].find((candidate) => isDelivery(candidate, delivery));
      if (message !== undefined && step.kind === "keep") {
        message.state = message.isIsolated && step.deliveries.length > 1 ? "leased" : "confirmed";
        message.atMs = moment.nowMs + QUEUE_LEASE_MS;
      } else if (message !== undefined && "ok" in delivery && delivery.ok) {
        database.queue.delete(message);
      } else if (message !== undefined) {
        message.isIsolated = false;
        fail(database, message, moment);
      }
    }
    return [];
  }

  /** Processes due items one at a time, earliest first. */
  #sweep(moment: Moment, rule: LeaseRule | undefined): void {
    const { nowMs } = moment;
    for (const [name, database] of this.databases) {
      if (name.startsWith(EPHEMERAL_DATABASE_PREFIX) && database.usedAtMs + EPHEMERAL_IDLE_MS <= nowMs) {
        this.databases.delete(name);
      }
    }
    const due = [...this.databases.values()].flatMap((database) => [
      ...[...database.records].map(([key, { expireAtMs }]) => ({
        atMs: expireAtMs ?? Number.POSITIVE_INFINITY,
        order: `1 ${padded(database.madeAt)} ${key}`,
        isPending: () => database.records.get(key)?.expireAtMs === expireAtMs,
        fire: () => void database.records.delete(key),
      })),
      ...[...database.queue].map((message) => ({
        atMs: message.state === "waiting" ? Number.POSITIVE_INFINITY : message.atMs,
        order: `2 ${padded(database.madeAt)} ${idOf(message)}`,
        isPending: () => true,
        fire: () =>
          rule === "pause" ? pause(database, message, moment) : endLease(database, message, moment, rule === "isolate"),
      })),
    ]);
    due.sort((a, b) => a.atMs - b.atMs || (a.order < b.order ? -1 : 1));
    for (const { atMs, isPending, fire } of due) {
      if (atMs <= nowMs && isPending()) {
        fire();
      }
    }
  }

  #use(name: string, nowMs: number): NaiveDatabase {
    const database = this.databases.getOrInsertComputed(name, () => ({
      madeAt: this.#made++,
      records: new Map(),
      queue: new Set(),
      usedAtMs: nowMs,
    }));
    database.usedAtMs = nowMs;
    return database;
  }

  #clientOf(commitId: CommitId, versionstamp: Versionstamp): Client {
    const { clientId } = commitId;
    if (!this.#clients.has(clientId) && this.#clients.size === this.#clientsMax) {
      const [oldest] = [...this.#clients].sort(([, a], [, b]) => compareVersionstamps(a.lastUsed, b.lastUsed));
      this.#clients.delete(oldest?.[0] ?? clientId);
    }
    const client = this.#clients.getOrInsertComputed(clientId, () => ({
      lastUsed: versionstamp,
      floor: 1,
      results: new Map(),
    }));
    client.lastUsed = versionstamp;
    client.floor = Math.max(client.floor, commitId.finishedBelow, commitId.sequence - COMMIT_WINDOW_MAX + 1);
    return client;
  }
}

function holds(records: ReadonlyMap<string, NaiveRecord>, check: Check): boolean {
  const found = records.get(bytesToHex(check.key))?.versionstamp ?? null;
  return found === null || check.versionstamp === null
    ? found === check.versionstamp
    : compareVersionstamps(found, check.versionstamp) === 0;
}

function take(database: NaiveDatabase, messagesMax: number, { nowMs }: Moment): Delivery[] {
  const due = [...database.queue]
    .filter(({ state, atMs }) => state === "waiting" && atMs <= nowMs)
    .sort((a, b) => a.atMs - b.atMs || (idOf(a) < idOf(b) ? -1 : 1));
  const firstIsolated = due.findIndex(({ isIsolated }) => isIsolated);
  const count = firstIsolated === -1 ? messagesMax : Math.min(messagesMax, Math.max(1, firstIsolated));
  return due.slice(0, count).map((message) => {
    message.state = "leased";
    message.atMs = nowMs + QUEUE_LEASE_MS;
    message.delivery += 1;
    const { versionstamp, position, delivery, enqueue, failures, silent, isIsolated = false } = message;
    const attempt = { number: failures + 1, numberMax: enqueue.backoffMs.length + 1, expiries: silent, isIsolated };
    return { versionstamp, position, delivery, payload: enqueue.payload, attempt };
  });
}

function isDelivery(message: NaiveMessage, delivery: DeliveryId): boolean {
  return message.state !== "waiting" && idOf(message) === idOf(delivery) && message.delivery === delivery.delivery;
}

function pause(database: NaiveDatabase, message: NaiveMessage, moment: Moment): void {
  const seconds = PAUSE_BOUNDS_S[message.silent];
  if (seconds === undefined) {
    giveUp(database, message, moment);
    return;
  }
  message.silent += 1;
  message.isIsolated = false;
  message.state = "waiting";
  message.atMs = moment.nowMs + Math.floor((drawOf(message) / 2 ** 32) * (seconds * 1_000));
}

/** The checksum of the id and the count, after the two multiplications of MurmurHash3's finalizer. */
function drawOf({ versionstamp, position, silent }: NaiveMessage): number {
  let bits = BigInt(crc32Of(Uint8Array.from([...versionstamp, position / 256, position % 256, silent])));
  bits = BigInt.asUintN(32, (bits ^ (bits >> 16n)) * 0x85eb_ca6bn);
  return Number(BigInt.asUintN(32, (bits ^ (bits >> 13n)) * 0xc2b2_ae35n));
}

/** The rules of cluster versions before 8. */
function endLease(database: NaiveDatabase, message: NaiveMessage, moment: Moment, isolates: boolean): void {
  const isExcused = isolates && !message.isIsolated;
  if ((message.state === "confirmed" && !isExcused) || message.silent >= 10) {
    fail(database, message, moment);
  } else {
    message.silent += 1;
    if (isolates && message.silent >= 3) {
      message.isIsolated = true;
    }
    message.state = "waiting";
    message.atMs = moment.nowMs;
  }
}

function fail(database: NaiveDatabase, message: NaiveMessage, moment: Moment): void {
  const pauseMs = message.enqueue.backoffMs[message.failures];
  if (pauseMs === undefined) {
    giveUp(database, message, moment);
  } else {
    message.failures += 1;
    message.state = "waiting";
    message.atMs = moment.nowMs + pauseMs;
  }
}

function giveUp(database: NaiveDatabase, message: NaiveMessage, { versionstamp }: Moment): void {
  const { keysIfUndelivered, payload } = message.enqueue;
  database.queue.delete(message);
  for (const key of keysIfUndelivered) {
    database.records.set(bytesToHex(key), { value: { encoding: "v8", data: payload }, versionstamp, expireAtMs: null });
  }
}

/** Sorts in enqueue order. */
function idOf({ versionstamp, position }: Pick<DeliveryId, "versionstamp" | "position">): string {
  return `${versionstampToHex(versionstamp)} ${padded(position)}`;
}

/** The total size of a database's keys and values. */
export function bytesOf({ records }: NaiveDatabase): number {
  return [...records].reduce((sum, [key, { value }]) => sum + key.length / 2 + value.data.length, 0);
}

/** Zero-pads a number so that it sorts as text. */
function padded(number: number): string {
  return String(number).padStart(6, "0");
}
