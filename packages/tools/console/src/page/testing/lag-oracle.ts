// Checks the lag chart and the regions' states against a log of the test's own actions. It knows no log indexes or epochs.
import type { FaultAction } from "@kvorum/cluster";
import { placeOf } from "@kvorum/wan";
import type { UserAction } from "../../protocol/user-action.ts";
import { behindOf, headlineOf } from "../labels/place-labels.ts";
import type { Model } from "../model.ts";
import { lagCurves } from "../timeline/curves.ts";

interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

export interface LoggedAction extends Span {
  readonly act: UserAction;
  readonly isDone: boolean;
}

type Log = readonly LoggedAction[];
type LoggedFault = Span & { readonly action: FaultAction };

/** Longer than the interval between two samples. */
const SAMPLE_MS = 320;
/** Longer than a write needs to reach any region. */
const TRAVEL_MS = 300;
/** Time for an election, and for the replicas to find their sources again. */
const RECOVERY_MS = 8_000;
/** By then, the page must have noticed a partition or a lost majority, even in a region with a delay of 2 s. */
const NOTICE_MS = 5_000;

function faultsOf(log: Log): readonly LoggedFault[] {
  return log.flatMap(({ act, ...span }) => (act.kind === "fault" ? { ...span, action: act.action } : []));
}

/** The times of any fault but a lag. Elections and failovers commit entries of their own then. */
function disruptionsOf(log: Log): readonly Span[] {
  const faults = faultsOf(log);
  return faults.flatMap(({ action, fromMs, toMs }, i) => {
    const heal = faults.slice(i).find((later) => later.action.kind === "heal");
    const endMs = action.kind === "failover" || action.kind === "restart" ? toMs : (heal?.toMs ?? Infinity);
    return action.kind === "lag" || action.kind === "heal" ? [] : { fromMs, toMs: endMs + RECOVERY_MS };
  });
}

/** The times at which a region had a lag, each with its length. */
function delaysOf(
  log: Log,
  region: string,
): readonly (Span & { readonly delayMs: number; readonly setAtMs: number })[] {
  const changes = faultsOf(log).filter(
    ({ action }) => action.kind === "heal" || (action.kind === "lag" && action.datacenters[0]?.startsWith(region)),
  );
  return changes.flatMap(({ action, fromMs, toMs }, i) => {
    const lag = action.kind === "lag" ? action.lag : null;
    const delayMs = lag === "pause" ? Infinity : lag;
    return delayMs === null ? [] : { fromMs, toMs: changes[i + 1]?.toMs ?? Infinity, setAtMs: toMs, delayMs };
  });
}

function overlaps(spans: readonly Span[], fromMs: number, toMs: number): boolean {
  return spans.some((span) => span.fromMs <= toMs && fromMs <= span.toMs);
}

/** Every point has a cause, and every write in a healthy cluster has its points. */
export function findChartErrors(model: Model, log: Log): readonly string[] {
  const { atMs, curves } = lagCurves(model.samples.value, { regions: [] });
  const disruptions = disruptionsOf(log);
  const writes = log.filter(({ act }) => act.kind === "set");
  return curves.flatMap(({ region, valuesMs }) => {
    const delays = delaysOf(log, region);
    const points = atMs.flatMap((toMs, i) => (valuesMs[i] == null ? [] : { fromMs: toMs - valuesMs[i], toMs }));
    const unexplained = points.filter(({ fromMs, toMs }) => {
      // The entry must have been held up all the time from its commit to the point.
      let explainedMs = fromMs;
      for (const span of [...disruptions, ...delays].toSorted((a, b) => a.fromMs - b.fromMs)) {
        const dueMs = fromMs + ("delayMs" in span ? Number(span.delayMs) : Infinity);
        explainedMs =
          span.fromMs > explainedMs + TRAVEL_MS ? explainedMs : Math.max(explainedMs, Math.min(span.toMs, dueMs));
      }
      const isCommitted = overlaps([...writes, ...disruptions], fromMs - SAMPLE_MS, fromMs + 1);
      return !isCommitted || toMs > explainedMs + TRAVEL_MS + SAMPLE_MS;
    });
    const missing = writes.filter((write) => {
      const delay = delays.find(({ setAtMs, toMs }) => setAtMs <= write.fromMs && write.toMs <= toMs);
      const lastMs = Math.min(write.toMs + (delay?.delayMs ?? 0), delay?.toMs ?? Infinity, (atMs.at(-1) ?? 0) - 1_000);
      const untilMs = lastMs + TRAVEL_MS + SAMPLE_MS;
      if (!write.isDone || lastMs < write.toMs || overlaps(disruptions, write.fromMs, untilMs)) {
        return false;
      }
      // The primary region ignores a lag.
      const lagMs = primaryAt(log, write.fromMs) === region ? 0 : lastMs - write.toMs - 2 * SAMPLE_MS;
      return !points.some(({ fromMs, toMs }) => write.fromMs <= toMs && toMs <= untilMs && toMs - fromMs >= lagMs);
    });
    return [
      ...unexplained.map(({ fromMs, toMs }) => `${region} had no lag of ${toMs - fromMs} ms at ${toMs} ms`),
      ...missing.map(({ fromMs }) => `the lag in ${region} of the write at ${fromMs} ms is not drawn`),
    ];
  });
}

function failoversOf(log: Log): readonly (Span & Extract<FaultAction, { readonly kind: "failover" }>)[] {
  return faultsOf(log.filter(({ isDone }) => isDone)).flatMap(({ action, ...span }) =>
    action.kind === "failover" ? { ...action, ...span } : [],
  );
}

function primaryAt(log: Log, atMs: number): string {
  return failoversOf(log).findLast(({ toMs }) => toMs <= atMs)?.to ?? "us-east4";
}

/** The headline and a region's label say what its faults imply. */
export function findStateErrors(model: Model, log: Log): readonly string[] {
  const scene = model.scene.value;
  if (scene === null) {
    return [];
  }
  const { atMs } = scene;
  const headline = headlineOf(scene);
  const primary = primaryAt(log, atMs);
  const faults = faultsOf(log).filter(({ toMs }) => toMs < atMs);
  const active = faults.slice(faults.findLastIndex(({ action }) => action.kind === "heal") + 1);
  const isHealthy = !overlaps(disruptionsOf(log), atMs, atMs);
  const isTrueOf = (region: string): boolean => {
    const name = placeOf(region);
    const { description } = behindOf(scene, region);
    const follows = new RegExp(`writes, [^.]*${name}[^.]* follows?\\.`).test(headline);
    const datacenters = scene.datacenters.filter((one) => one.region === region).map(({ datacenter }) => datacenter);
    const killedBy = (untilMs: number): number =>
      datacenters.filter((datacenter) =>
        active.some(
          ({ action, toMs }) =>
            toMs <= untilMs && action.kind === "kill" && action.datacenters.some((one) => one === datacenter),
        ),
      ).length;
    const cut = active.find(({ action }) => action.kind === "partition" && action.a === region && action.b === null);
    if (killedBy(atMs) === datacenters.length) {
      return description === "down" && !follows && !new RegExp(`${name}[^.]* behind`).test(headline);
    }
    if (region === primary) {
      const takesWrites = headline.startsWith(`${name} takes the writes`);
      return takesWrites ? 2 * killedBy(atMs - NOTICE_MS) < datacenters.length : !isHealthy;
    }
    if (cut !== undefined && cut.toMs + NOTICE_MS < atMs) {
      return !follows && !/no backlog|on purpose/.test(description);
    }
    const isPaused = delaysOf(log, region).some(({ delayMs, toMs }) => delayMs === Infinity && toMs + NOTICE_MS > atMs);
    return follows || isPaused || !isHealthy;
  };
  return scene.regions
    .filter(({ region }) => !isTrueOf(region))
    .map(({ region }) => `${region} at ${atMs} ms: "${behindOf(scene, region).description}", "${headline}"`);
}
