// Sums up a request's KV calls for the Server-Timing header, in bounded memory.
import { type CallEvent, RoundTripCounter } from "@kvorum/profile";
import { TIMING_SITES_MAX, TIMING_TEXT_LENGTH_MAX } from "./limits.ts";

/** How long at least one call was in flight. */
class BusyTime {
  calls = 0;
  durationMs = 0;
  #endedAtMs = Number.NEGATIVE_INFINITY;

  add({ startedAtMs, durationMs }: CallEvent): void {
    this.calls++;
    this.durationMs += Math.max(0, startedAtMs + durationMs - Math.max(startedAtMs, this.#endedAtMs));
    this.#endedAtMs = startedAtMs + durationMs;
  }
}

export class ServerTiming {
  readonly #roundTrips = new RoundTripCounter();
  readonly #total = new BusyTime();
  readonly #sites = new Map<string, BusyTime>();

  get roundTrips(): number {
    return this.#roundTrips.count;
  }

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
    const trips = `${this.roundTrips} sequential round trip${this.roundTrips === 1 ? "" : "s"} to the primary region`;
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
