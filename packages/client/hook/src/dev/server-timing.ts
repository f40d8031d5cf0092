// Sums up a request's KV calls for the Server-Timing header, in bounded memory.
import { BusyTime, type CallEvent, RoundTripCounter } from "@kvorum/profile";
import { TIMING_SITES_MAX, TIMING_TEXT_LENGTH_MAX } from "./limits.ts";

export class ServerTiming {
  readonly #roundTrips = new RoundTripCounter();
  readonly #total = new BusyTime();
  readonly #sites = new Map<string, BusyTime>();

  get calls(): number {
    return this.#total.calls;
  }

  /** Precondition: in the order in which the calls ended. */
  add(event: CallEvent): void {
    this.#total.add(event);
    if (event.toPrimary) {
      this.#roundTrips.add(event);
    }
    const site = [event.method, event.kind === "read" && event.consistency, event.frames[0]].filter(Boolean).join(" ");
    if (!this.#sites.has(site) && this.#sites.size < TIMING_SITES_MAX) {
      this.#sites.set(site, new BusyTime());
    }
    this.#sites.get(site)?.add(event);
  }

  /** Undefined while no call has finished. */
  header(): string | undefined {
    if (this.calls === 0) {
      return undefined;
    }
    const { count } = this.#roundTrips;
    const trips = `${count} sequential round trip${count === 1 ? "" : "s"} to the primary region`;
    const sites = [...this.#sites].map(([site, time], i) => metric(`kv-${i + 1}`, time, `${time.calls} x ${site}`));
    return [metric("kv", this.#total, `KV: ${trips}`), ...sites].join(", ");
  }
}

/** A file name may contain anything; a header's quoted string only printable ASCII. */
function metric(name: string, { durationMs }: BusyTime, text: string): string {
  const quoted = text
    .slice(0, TIMING_TEXT_LENGTH_MAX)
    .replace(/[^ -~]/g, "?")
    .replace(/["\\]/g, "\\$&");
  return `${name};dur=${durationMs.toFixed(1)};desc="${quoted}"`;
}
