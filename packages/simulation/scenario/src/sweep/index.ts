export { PLACEMENTS_SIMULATED, SWEEP_POINTS_MAX } from "../limits.ts";
export { applySettings, PLACEMENT_PATH, PRIMARY_REGION_PATH, settingsText } from "./apply-settings.ts";
export { type Boundary, findBoundary } from "./find-boundary.ts";
export { predictCapacity } from "./predict-capacity.ts";
export { defaultCandidates, rankPlacements } from "./rank-placements.ts";
export { mustFindSetting } from "./setting-paths.ts";
export {
  magnitudeOf,
  parseRange,
  parseValues,
  type SettingRange,
  type Settings,
  type SettingValue,
  spreadOver,
} from "./setting-values.ts";
export { findingsOf, orderPoints, type Sweep } from "./sweep.ts";
export { renderSweepPage } from "./sweep-page.ts";
export { isPassing, type SweepPoint, summarizePoint } from "./sweep-point.ts";
export { renderSweepCsv, sweepColumns } from "./sweep-table.ts";
