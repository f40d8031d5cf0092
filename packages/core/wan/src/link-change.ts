// A runtime change to the WAN: latency, loss, bandwidth limits, partitions, or healing. Plain data, so it can be sent
// to every node, saved and replayed after a restart.
import { KvorumError } from "@kvorum/base";
import { BANDWIDTH_BYTES_PER_SECOND_MIN, RTT_MS_MAX } from "./limits.ts";

/**
 * A change to directed links. `from` and `to` name a region or a datacenter; `to: null` means all others.
 *
 * A region includes its datacenters and clients but not its internal links, so a partitioned region stays connected
 * internally. Omitted fields keep their current values.
 */
export interface LinkChange {
  readonly from: string;
  readonly to: string | null;
  /** Also applies to the links from `to` to `from`. A round-trip time always applies to both directions. */
  readonly bothWays: boolean;
  readonly partitioned?: boolean;
  /** Round-trip time in ms; each direction takes half. */
  readonly rttMs?: number;
  /** Share of packets lost, 0..100. */
  readonly lossPercent?: number;
  readonly bandwidthBytesPerSecond?: number;
  /** Restores the topology's settings. Excludes the fields above. */
  readonly heal?: boolean;
}

/** One operator request, applied in this order: heal all, enable or disable, reseed, apply the changes. */
export interface WanChange {
  readonly healAll?: boolean;
  /** Off: links have no baseline delay, but active changes still apply. */
  readonly enabled?: boolean;
  /** Restarts the random streams of every link. */
  readonly seed?: number;
  readonly changes?: readonly LinkChange[];
}

/**
 * Checks what can be checked without a topology.
 * @throws KvorumError invalid_argument — an out-of-range setting, an empty change, or a heal combined with a change
 */
export function validateLinkChange(change: LinkChange): void {
  checkRange("rttMs", change.rttMs, 0, RTT_MS_MAX);
  checkRange("lossPercent", change.lossPercent, 0, 100);
  checkRange(
    "bandwidthBytesPerSecond",
    change.bandwidthBytesPerSecond,
    BANDWIDTH_BYTES_PER_SECOND_MIN,
    Number.MAX_VALUE,
  );
  const settings = [change.partitioned, change.rttMs, change.lossPercent, change.bandwidthBytesPerSecond];
  const changesSettings = settings.some((value) => value !== undefined);
  if (changesSettings === (change.heal === true)) {
    const found = changesSettings ? "both" : "neither";
    throw new KvorumError("invalid_argument", `a link change either sets link properties or heals; found ${found}`);
  }
  if (change.from === change.to) {
    throw new KvorumError("invalid_argument", `a link change needs two ends, found ${change.from} twice`);
  }
}

function checkRange(name: string, value: number | undefined, min: number, max: number): void {
  if (value !== undefined && !(value >= min && value <= max)) {
    throw new KvorumError("invalid_argument", `${name} of a link change is in ${min}..${max}, found ${value}`);
  }
}
