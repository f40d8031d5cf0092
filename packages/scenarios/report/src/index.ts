export { answerOf, paragraphText } from "./answer.ts";
export type { Bounds } from "./bounds.ts";
export { addedMsOf, caveatsOf, withCaveats } from "./caveats.ts";
export { formatOf, percentText } from "./cells.ts";
export { checkTitle } from "./check-title.ts";
export { type Comparison, compareReports, isMetricDifferent } from "./compare.ts";
export type { Cdf } from "./distribution-schema.ts";
export { episodesOf, periodOfOutage } from "./episodes.ts";
export { faultText } from "./faults-text.ts";
export type {
  FunctionException,
  FunctionMetrics,
  FunctionRow,
  MissedCronJob,
  OtherOperations,
  WaitingMessages,
} from "./function-schema.ts";
export { groupExceptions } from "./group-exceptions.ts";
export { regionMap } from "./html/map-section.ts";
export { renderReportPage } from "./html/report-page.ts";
export { REPORT_STYLE } from "./html/style.ts";
export { EPISODE_DELAY_MS_MAX, EPISODE_LAG_MS_MIN, SAMPLE_MS_LIVE, SAMPLE_MS_SIM, SATURATION } from "./limits.ts";
export { isLinkAsConfigured, isLinkReal, linkToleranceMs, linkToleranceText } from "./links.ts";
export { renderMarkdown } from "./markdown.ts";
export { type Metric, metricOf } from "./metric-of.ts";
export {
  EXPOSURE_METRICS,
  FUNCTION_COUNTS,
  LINK_METRICS,
  OPERATION_TOTALS,
  OUTAGE_METRICS,
  operationLatenciesOf,
  PERCENTILE_SHARES,
  PERCENTILES,
  type Percentile,
  RECOVERY_METRICS,
  REGION_COUNTS,
  RUN_METRICS,
} from "./metrics.ts";
export { REGION_METRICS, type RegionMetric } from "./region-metrics.ts";
export type { RegionMetrics, RegionRow, Visibility } from "./region-schema.ts";
export {
  type Check,
  type ConsistencyRow,
  isReportOk,
  type LinkRow,
  type LinkTraffic,
  leaveUnchecked,
  type MachineRow,
  type Measured,
  outcomeOf,
  type PhaseRow,
  type RampFileRow,
  type Report,
  type ReportTopology,
  reportSchema,
  requireDecided,
  requireExamined,
  runVerdictOf,
  type Saturation,
  type Scheduling,
  type Verdict,
  worstVerdict,
} from "./report.ts";
export type { ReportPaths } from "./report-paths.ts";
export { formatReportTable, formatVerdict, type ReportTableOptions } from "./report-table.ts";
export { findResult, functionRowsOf, type Result, regionSummaryOf, routeSummaryOf } from "./results.ts";
export { ROUTE_COUNTS } from "./route-metrics.ts";
export { READ_LEVELS, type RouteMetrics, type RouteRow } from "./route-schema.ts";
export type { ClientPoint, ExposurePoint, ReplicaPoint, Series } from "./series-schema.ts";
export { formatTimeAbove, type TimeAboveRow, timeAboveSubject } from "./time-above.ts";
export type {
  FailoverRow,
  FaultRow,
  LagPeriod,
  Outage,
  Recovery,
  RegionBacklog,
  StaleExample,
  StaleGroup,
  Violation,
  WorkloadRow,
} from "./trace-schema.ts";
export { type TwoSampleDistance, twoSampleDistance } from "./two-sample-distance.ts";
export { combine, exactly, formatRange, rangeOf, type Uncertainty, withMargin } from "./uncertainty.ts";
export { withVerdicts } from "./with-verdicts.ts";
export { writeReport } from "./write-report.ts";
