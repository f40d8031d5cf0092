// The faults on the link between two regions, and their label.
import type { LinkChange, Topology } from "@kvorum/wan";

export interface LinkState {
  /** The blocked direction. */
  readonly cut: "no" | "there" | "back" | "both";
  /** Null: the topology's value. */
  readonly rttMs: number | null;
  readonly lossPercent: number | null;
  readonly bytesPerSecond: number | null;
  /** Whether it affects only some datacenters of the two regions. */
  readonly isPartly: boolean;
}

const WHOLE: LinkState = { cut: "no", rttMs: null, lossPercent: null, bytesPerSecond: null, isPartly: false };

/** @param ends their order defines `there` and `back` */
export function linkStateOf(
  changes: readonly LinkChange[],
  topology: Topology,
  { a, b }: { readonly a: string; readonly b: string },
): LinkState {
  const isIn = (place: string, region: string): boolean =>
    place === region ||
    topology.regions.some((one) => one.region === region && one.datacenters.some((datacenter) => datacenter === place));
  return changes.reduce<LinkState>((state, change) => {
    const { from, to, bothWays, partitioned, rttMs, lossPercent, bandwidthBytesPerSecond } = change;
    const isThere = isIn(from, a) && (to === null || isIn(to, b));
    const isBack = isIn(from, b) && (to === null || isIn(to, a));
    if (!isThere && !isBack) {
      return state;
    }
    const arc = bothWays ? "both" : isThere ? "there" : "back";
    const isHealthy = [from, ...(to === null ? [] : [to])].every((place) => place === a || place === b);
    return {
      cut: partitioned === true ? joined(state.cut, arc) : state.cut,
      rttMs: rttMs ?? state.rttMs,
      lossPercent: lossPercent ?? state.lossPercent,
      bytesPerSecond: bandwidthBytesPerSecond ?? state.bytesPerSecond,
      isPartly: state === WHOLE ? !isHealthy : state.isPartly && !isHealthy,
    };
  }, WHOLE);
}

function joined(before: LinkState["cut"], arc: "there" | "back" | "both"): LinkState["cut"] {
  return before === "no" || before === arc ? arc : "both";
}

interface Named {
  readonly name: string;
}

/** Empty for a healthy link. @param ends as for `linkStateOf` */
export function describeLinkState(
  { cut, rttMs, lossPercent, bytesPerSecond, isPartly }: LinkState,
  { a, b }: { readonly a: Named; readonly b: Named },
): string {
  const partly = isPartly ? "partly " : "";
  if (cut !== "no") {
    return `${partly}cut${cut === "both" ? "" : ` → ${cut === "there" ? b.name : a.name}`}`;
  }
  const words = [
    ...(rttMs === null ? [] : [rttMs < 1_000 ? `${Math.round(rttMs)} ms` : `${rttMs / 1_000} s`]),
    ...(lossPercent === null ? [] : [`${lossPercent} % lost`]),
    ...(bytesPerSecond === null ? [] : [`${Math.round(bytesPerSecond / 1_000)} kB/s`]),
  ].join(", ");
  return words === "" ? "" : partly + words;
}
