// A learner's subscription at one source: what the source has announced, and when it was last heard.
import type { DatacenterId, InstantMs } from "@kvorum/base";
import { SHIP_FIRST_ANSWER_MS_MAX, SHIP_SILENCE_MS_MAX } from "../limits.ts";
import type { ShippedEntries } from "../ports/peer-transport.ts";

export class Subscription {
  readonly id: number;
  readonly source: DatacenterId;
  readonly startedAtMs: InstantMs;
  /** `source_behind`: the source's last message announced entries which it did not send, as a relay does while it receives them. */
  #phase: "unanswered" | "streaming" | "source_behind" = "unanswered";
  #heardAtMs: InstantMs;
  #deliveredAtMs: InstantMs;
  #firstDeliveredAtMs = Number.POSITIVE_INFINITY;
  #announcedIndex = 0;

  constructor(id: number, source: DatacenterId, now: InstantMs) {
    this.id = id;
    this.source = source;
    this.startedAtMs = now;
    this.#heardAtMs = now;
    this.#deliveredAtMs = now;
  }

  /** The time of the last response; initially the start time. */
  get heardAtMs(): InstantMs {
    return this.#heardAtMs;
  }

  /** When entries, or a part of them, last arrived; initially the start time. */
  get deliveredAtMs(): InstantMs {
    return this.#deliveredAtMs;
  }

  /** When entries first arrived; Infinity until then. */
  get firstDeliveredAtMs(): number {
    return this.#firstDeliveredAtMs;
  }

  get isSourceBehind(): boolean {
    return this.#phase === "source_behind";
  }

  /** Whether the source has announced entries after this one. */
  hasEntriesAfter(index: number): boolean {
    return this.#announcedIndex > index;
  }

  /** Whether the source may not know this subscription: the pull was lost, or the source has restarted or dropped it. */
  mayBeUnknown(now: InstantMs): boolean {
    return this.#phase === "unanswered" || now - this.#heardAtMs > SHIP_SILENCE_MS_MAX;
  }

  /** @param silenceMsMax applies once the source has answered */
  isSilent(now: InstantMs, silenceMsMax: number): boolean {
    return now - this.#heardAtMs > (this.#phase === "unanswered" ? SHIP_FIRST_ANSWER_MS_MAX : silenceMsMax);
  }

  answered({ entries, commitIndex, nextIndex }: ShippedEntries, now: InstantMs): void {
    this.#phase = entries.length === 0 && commitIndex >= nextIndex ? "source_behind" : "streaming";
    this.#heardAtMs = now;
    this.announced(commitIndex);
  }

  announced(commitIndex: number): void {
    this.#announcedIndex = commitIndex;
  }

  delivered(now: InstantMs): void {
    this.#phase = this.#phase === "unanswered" ? "streaming" : this.#phase;
    this.#firstDeliveredAtMs = Math.min(this.#firstDeliveredAtMs, now);
    this.#heardAtMs = now;
    this.#deliveredAtMs = now;
  }

  /** The source cannot serve it yet. Its pull is retried until it can. */
  postponed(now: InstantMs): void {
    this.#phase = "unanswered";
    this.#heardAtMs = now;
    this.#deliveredAtMs = now;
  }
}
