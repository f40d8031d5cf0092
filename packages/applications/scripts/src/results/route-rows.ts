// Builds the report's rows of the routes from their requests.
import { READ_LEVELS, type RouteMetrics, type RouteRow } from "@kvorum/report";
import type { RouteRecord } from "../route-recorder.ts";
import type { FunctionFindings } from "./function-rows.ts";
import { cdfOf, timingOf } from "./timing.ts";

export function routeRow(record: RouteRecord, findings: FunctionFindings): RouteRow {
  return { ...metricsOf(record, findings), cdf: cdfOf(record.requests) };
}

export function routeMetricsIn(phase: string, record: RouteRecord, findings: FunctionFindings): RouteMetrics {
  const requests = record.requests.filter(({ sentAtMs }) => findings.recorder.phaseAt(sentAtMs)?.name === phase);
  return metricsOf({ ...record, requests }, findings);
}

function metricsOf({ name, region, requests }: RouteRecord, { scheduling }: FunctionFindings): RouteMetrics {
  const { latencyMs, ...timing } = timingOf("routeMs", requests, scheduling);
  const weakestRead = READ_LEVELS.find((level) => requests.some((it) => it.weakestRead === level)) ?? null;
  return { name, region, routeMs: latencyMs, weakestRead, ...timing };
}
