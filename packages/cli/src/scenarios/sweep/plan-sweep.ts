// From the options of kvorum sweep to its points. Every path and value is validated here, before any point runs.

import { KvorumError } from "@kvorum/base";
import type { Report } from "@kvorum/scenario";
import { type LoadedScenario, requireMeasurableAtSome, rttMsToPrimary, withSettings } from "@kvorum/scenario/loading";
import {
  isLagPath,
  mustFindSetting,
  PLACEMENT_PATH,
  PRIMARY_REGION_PATH,
  parseRange,
  parseValues,
  type SettingRange,
  type Settings,
  SWEEP_POINTS_MAX,
  spreadOver,
} from "@kvorum/scenario/settings";
import { defaultCandidates, defaultLagRange, PLACEMENTS_SIMULATED, rankPlacements, type Sweep } from "@kvorum/sweep";
import { clientRegionHint, clientRegionsOf, findCloud, replicationDelayMsOf, withClientRegions } from "@kvorum/wan";

export interface SweepQuestion {
  readonly vary?: readonly string[];
  readonly find?: string;
  /** Region codes with commas. True: the default candidates. */
  readonly placement?: string | true;
  /** With `placement`: the number of replica regions. */
  readonly replicas?: number;
}

export type SweepPlan =
  | {
      readonly kind: "grid";
      readonly settings: Sweep["settings"];
      readonly points: readonly Settings[];
      readonly placement?: Sweep["placement"];
    }
  | { readonly kind: "find"; readonly path: string; readonly range: SettingRange }
  | {
      readonly kind: "find-lag";
      readonly path: string;
      readonly range: SettingRange;
      /** Those that the path delays. */
      readonly regions: readonly string[];
    };

/** Only a run tells which calls a function makes. Undefined if it was interrupted. */
type RunUnchanged = () => Promise<Report | undefined>;

/**
 * @param options.lag of --lag, which every point has
 * @throws KvorumError invalid_argument
 */
export async function planSweep(
  loaded: LoadedScenario,
  { vary = [], find, placement, replicas }: SweepQuestion,
  { lag, runUnchanged }: { readonly lag: Settings; readonly runUnchanged: RunUnchanged },
): Promise<SweepPlan> {
  if (replicas !== undefined) {
    return await planPlacements(loaded, placement, replicas, runUnchanged);
  }
  if (find !== undefined && isLagPath(find.replace(/=.*/s, ""))) {
    return planLagSearch(loaded, find, lag);
  }
  if (find !== undefined) {
    const { path, text, isInteger } = parseAssignment(loaded, find);
    const range = parseRange(text, { isInteger });
    requireMeasurableAtSome(
      loaded,
      spreadOver(range, 3).map((value) => withSettings(loaded, { [path]: value })),
    );
    return { kind: "find", path, range };
  }
  const candidates = placement === true ? candidatesOf(loaded).join(",") : placement;
  const settings = [...(candidates === undefined ? [] : [`${PRIMARY_REGION_PATH}=${candidates}`]), ...vary].map(
    (assignment) => {
      const { path, text, isInteger } = parseAssignment(loaded, assignment);
      return { path, values: parseValues(text, { isInteger }) };
    },
  );
  requireGrid(settings);
  const points = settings.reduce<readonly Settings[]>(
    (before, { path, values }) => before.flatMap((point) => values.map((value) => ({ ...point, [path]: value }))),
    [{}],
  );
  requireMeasurableAtSome(
    loaded,
    points.map((point) => withSettings(loaded, { ...lag, ...point })),
  );
  return { kind: "grid", settings, points };
}

/** The regions that a name in --placement prefers. The default client regions do not count, since they may be of another cloud. */
export function regionsInUse(loaded: LoadedScenario): readonly string[] {
  const { clientRegions, latencies } = loaded.topology;
  const inTable = Object.values(latencies?.labels ?? {});
  const named = clientRegions.filter((region) => findCloud(region) === undefined || inTable.includes(region));
  return [...candidatesOf(loaded), ...named];
}

function planLagSearch(loaded: LoadedScenario, find: string, lag: Settings): SweepPlan {
  const [path = "", text] = find.split(/=(.*)/s);
  const at = (lagMs: number): LoadedScenario => withSettings(loaded, { ...lag, [path]: lagMs });
  const [without, delayed] = [at(0).topology, at(1).topology];
  const regions = delayed.regions
    .map(({ region }) => region)
    .filter((region) => replicationDelayMsOf(delayed, region) > replicationDelayMsOf(without, region));
  // A plain number is in ms, as for --lag.
  const range: SettingRange =
    text === undefined
      ? defaultLagRange(Math.min(...regions.map((region) => rttMsToPrimary(delayed, region) / 2)))
      : { ...parseRange(text, { isInteger: true }), kind: "duration" };
  requireMeasurableAtSome(loaded, [at(range.low), at(range.high)]);
  return { kind: "find-lag", path, range, regions };
}

async function planPlacements(
  loaded: LoadedScenario,
  placement: SweepQuestion["placement"],
  replicas: number,
  runUnchanged: RunUnchanged,
): Promise<SweepPlan> {
  const refuse = (message: string): never => {
    throw new KvorumError("invalid_argument", message);
  };
  const { scenario } = loaded;
  const listed = typeof placement === "string" ? parseValues(placement, { isInteger: false }).map(String) : undefined;
  const wanted = listed ?? defaultCandidates(scenario, loaded.topology);
  const topology = withClientRegions(loaded.topology, wanted);
  const known: readonly string[] = clientRegionsOf(topology);
  const candidates = [...new Set(listed ?? wanted.filter((region) => known.includes(region)))];
  const unknown = candidates.find((name) => !known.includes(name));
  if (placement === undefined) {
    refuse("--replicas needs --placement");
  } else if (unknown !== undefined) {
    refuse(`topology ${topology.name} has no region "${unknown}"; ${clientRegionHint(topology, unknown)}`);
  } else if (replicas >= candidates.length) {
    refuse(
      `--replicas is at most ${candidates.length - 1} with ${candidates.length} candidate regions, found ${replicas}; name more with --placement a,b,c`,
    );
  } else if (scenario.workloads.length === 0) {
    refuse(`scenario ${scenario.name} has no workloads, whose traffic would decide the placement`);
  }
  const report = scenario.workloads.some(({ kind }) => kind === "function") ? await runUnchanged() : undefined;
  const { ranked, ...ranking } = rankPlacements(scenario, topology, {
    candidates,
    replicas,
    functions: report?.functions ?? [],
  });
  const values = ranked.slice(0, PLACEMENTS_SIMULATED).map(({ regions }) => regions.join("+"));
  const points = values.map((value) => ({ [PLACEMENT_PATH]: value }));
  for (const point of points) {
    withSettings(loaded, point);
  }
  return {
    kind: "grid",
    settings: [{ path: PLACEMENT_PATH, values }],
    points,
    placement: { ...ranking, sets: ranked.length, candidates },
  };
}

function requireGrid(settings: Sweep["settings"]): void {
  const refuse = (message: string): never => {
    throw new KvorumError("invalid_argument", message);
  };
  const [first, second] = settings;
  const count = settings.reduce((product, { values }) => product * values.length, 1);
  if (first === undefined) {
    refuse("a sweep needs --vary PATH=a,b,c, --find PATH=LOW..HIGH, --find lag or --placement");
  } else if (settings.length > 2) {
    refuse(`a sweep varies one or two settings, found ${settings.length}`);
  } else if (first.path === second?.path) {
    refuse(`${first.path} is varied twice`);
  } else if (count > SWEEP_POINTS_MAX) {
    refuse(`a sweep has at most ${SWEEP_POINTS_MAX} points, found ${count}`);
  }
}

function parseAssignment(
  { input, topology, play }: LoadedScenario,
  assignment: string,
): { readonly path: string; readonly text: string; readonly isInteger: boolean } {
  const [, path, text] = /^([^=]+)=(.*)$/s.exec(assignment) ?? [];
  if (path === undefined || text === undefined) {
    const example = "workloads.0.ratePerSecond=25..100";
    throw new KvorumError("invalid_argument", `expected PATH=VALUES such as ${example}, found "${assignment}"`);
  }
  return { path, text, isInteger: mustFindSetting({ input, topology, isPlayed: play !== null }, path).isInteger };
}

function candidatesOf({ scenario, topology }: LoadedScenario): readonly string[] {
  return [
    ...topology.regions.map(({ region }) => region),
    ...scenario.workloads.map(({ clientRegion }) => clientRegion),
  ];
}
