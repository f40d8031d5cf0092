// What the tests of link use share, on virtual time and over TCP: two regions with one link, and how a transfer is measured.
import { createTopology, type Topology } from "@kvorum/wan";

export const LINK_USE_MIN = 0.85;
export const VALUE_BYTES = 60_000;

interface TwoRegions {
  readonly bytesPerSecond: number;
  readonly rttMs?: number;
  readonly far?: readonly string[];
}

export function twoRegions({ bytesPerSecond, rttMs = 190, far = ["far-a"] }: TwoRegions): Topology {
  return createTopology(
    {
      name: "two",
      primaryRegion: "near",
      regions: [
        { region: "near", datacenters: ["near-a"] },
        { region: "far", datacenters: far },
      ],
      links: [{ a: "near", b: "far", rttMs, bandwidthBytesPerSecond: bytesPerSecond }],
    },
    { source: "link-use.ts" },
  );
}

/** The rate at which new values arrive, after the first third: that one includes connecting, and finding the link's speed. */
export class TransferRate {
  readonly #values: number;
  #first: { readonly values: number; readonly atMs: number } | null = null;
  #last = { values: 0, atMs: 0 };

  constructor(values: number) {
    this.#values = values;
  }

  get bytesPerSecond(): number {
    const first = this.#first ?? this.#last;
    return (1e3 * VALUE_BYTES * (this.#last.values - first.values)) / (this.#last.atMs - first.atMs);
  }

  /** Records how many values have arrived by now. */
  observe(values: number, atMs: number): void {
    if (values > this.#last.values && values <= this.#values) {
      this.#last = { values, atMs };
      this.#first ??= values >= this.#values / 3 ? this.#last : null;
    }
  }
}
