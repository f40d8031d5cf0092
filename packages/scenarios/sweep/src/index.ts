export { type Boundary, findBoundary } from "./find-boundary.ts";
export { checkLagPoint, defaultLagRange, findLag, NO_LAG } from "./find-lag.ts";
export { PLACEMENTS_SIMULATED } from "./limits.ts";
export { predictCapacity } from "./predict-capacity.ts";
export { defaultCandidates, rankPlacements } from "./rank-placements.ts";
export { countTooCloseToCall, findingsOf, orderPoints, type Sweep } from "./sweep.ts";
export { renderSweepPage } from "./sweep-page.ts";
export { isPassing, type SweepPoint, summarizePoint } from "./sweep-point.ts";
export { renderSweepCsv, sweepColumns } from "./sweep-table.ts";
