// A learner's credits: they return flushed bytes to the source's window, keep the subscription alive, and tell the voters what is durable.
import type { DatacenterId, InstantMs, LogIndex } from "@kvorum/base";
import { SHIP_CREDIT_BYTES } from "../limits.ts";
import type { PeerTransport } from "../ports/peer-transport.ts";
import type { Subscription } from "./subscription.ts";

/** A relay repeats an unchanged durable index to the other voters this often, in ms, in case the report was lost. */
const DURABLE_REPORT_REPEAT_MS = 30_000;
/** Credits that report a flush to a voter are this far apart, in ms. The reported RPO exposure is too high by at most this. */
const SHIP_CREDIT_INTERVAL_MS = 10;

interface CreditsOptions {
  readonly transport: Pick<PeerTransport, "send">;
  readonly position: () => { readonly durableIndex: LogIndex };
  readonly onRequestSent: (at: InstantMs) => void;
}

export class Credits {
  readonly #options: CreditsOptions;
  /** Flushed, and not yet returned to the source's window. */
  #bytes = 0;
  #dueAtMs = Number.POSITIVE_INFINITY;
  #last: { readonly to: Subscription; readonly atMs: InstantMs; readonly isIdle: boolean } | null = null;
  /** The last report to each voter that is not the source. */
  readonly #reports = new Map<DatacenterId, { readonly durableIndex: LogIndex; readonly atMs: InstantMs }>();

  constructor(options: CreditsOptions) {
    this.#options = options;
  }

  /** When a credit must be sent, ahead of the next heartbeat. */
  get dueAtMs(): number {
    return this.#dueAtMs;
  }

  /** Whether the last credit asked this subscription for heartbeats at the idle rate. */
  isIdle(subscription: Subscription): boolean {
    return this.#last?.to === subscription && this.#last.isIdle;
  }

  /** Credit waits for the next heartbeat unless the window needs it, or the source is a voter, which derives RPO exposure from it. */
  flushed(bytes: number, isSourceVoter: boolean): void {
    this.#bytes += bytes;
    if (this.#bytes >= SHIP_CREDIT_BYTES) {
      this.#dueAtMs = Number.NEGATIVE_INFINITY;
    } else if (isSourceVoter) {
      this.#dueAtMs = (this.#last?.atMs ?? Number.NEGATIVE_INFINITY) + SHIP_CREDIT_INTERVAL_MS;
    }
  }

  /** Without a subscription the credit is dropped, since the next one starts with a full window. */
  send(to: Subscription | null, { isIdle, now }: { readonly isIdle: boolean; readonly now: InstantMs }): void {
    const { transport, position, onRequestSent } = this.#options;
    const bytes = this.#bytes;
    this.#bytes = 0;
    this.#dueAtMs = Number.POSITIVE_INFINITY;
    if (to !== null) {
      const { durableIndex } = position();
      this.#last = { to, atMs: now, isIdle };
      onRequestSent(now);
      transport.send(to.source, {
        kind: "ship_credit",
        subscription: to.id,
        durableIndex,
        bytes,
        isIdle,
        askedAtMs: now,
      });
    }
  }

  /** Tells a voter the durable index, if it has changed or may have been lost. The voter does not know the subscription, and only records the index. */
  report(voter: DatacenterId, { id: subscription }: Subscription, now: InstantMs): void {
    const { transport, position } = this.#options;
    const { durableIndex } = position();
    const last = this.#reports.get(voter);
    if (last?.durableIndex !== durableIndex || now - last.atMs >= DURABLE_REPORT_REPEAT_MS) {
      this.#reports.set(voter, { durableIndex, atMs: now });
      transport.send(voter, {
        kind: "ship_credit",
        subscription,
        bytes: 0,
        durableIndex,
        askedAtMs: now,
        isIdle: true,
      });
    }
  }
}
