// The request profile as the terminal shows it.

import { counted, formatMs } from "@kvorum/base";
import type { Finding, Profile, ProfiledRequest, RouteSummary } from "@kvorum/profile";
import type { Paint } from "../../output/paint.ts";
import { formatTable } from "../../output/table.ts";

export function formatRequest(request: ProfiledRequest, paint: Paint): string {
  const { name, status, failed, durationMs, kvMs, roundTrips, primaryRegion, calls, findings } = request;
  const staleReads = calls.filter(({ stale }) => stale).length;
  const errors = new Set(
    calls.map(({ outcome }) => outcome).filter((code) => code !== "ok" && code !== "check_failed"),
  );
  const trips = counted(roundTrips, roundTrips > 1 ? "sequential round trip" : "round trip");
  const answeredReads = calls.filter(({ consistency, servedBy }) => consistency !== null && servedBy !== null);
  const sources = [...Map.groupBy(answeredReads, ({ servedBy }) => servedBy)].map(
    ([datacenter, { length }]) => `${counted(length, "read")} from ${datacenter}`,
  );
  const parts = [
    paint.strong(name),
    failed ? paint.bad("error") : status,
    `${formatMs(durationMs)} (KV ${formatMs(kvMs)})`,
    roundTrips > 0 && `${trips} to ${primaryRegion}`,
    sources.join(", "),
    calls.some(({ hasReconnected }) => hasReconnected) && "includes reconnecting after an idle period",
    staleReads > 0 && paint.warning(counted(staleReads, "stale read")),
    ...[...errors].map(paint.bad),
  ];
  return `${parts.filter(Boolean).join("  ")}\n${findings.map((finding) => formatFinding(finding, paint)).join("")}`;
}

/** The table of routes by region, then each route's findings. */
export function formatSummary({ routes, estimates, findings }: Profile, paint: Paint): string {
  const left = ["route", "region"].map((title) => ({ title, align: "left" }) as const);
  const right = ["requests", "p50", "p99", "in KV", "round trips", "stale reads"].map(
    (title) => ({ title, align: "right" }) as const,
  );
  const rows = [...Map.groupBy(routes, ({ route }) => route)].flatMap(([route, summaries]) => {
    const measured = summaries.map(
      ({ region, requests, durationMs: { p50, p99 }, kvMs, roundTripsMax, staleReads }) => [
        ...[region, `${requests}`, ...[p50, p99, kvMs].map(formatMs), `${roundTripsMax}`, `${staleReads}`],
      ],
    );
    const estimated = estimates
      .filter((estimate) => estimate.route === route)
      .map(({ region, durationMs, kvMs }) => [
        region,
        "estimate",
        `~${formatMs(durationMs)}`,
        "",
        `~${formatMs(kvMs)}`,
        "",
        "",
      ]);
    return [...measured, ...estimated].map((cells, i) => [i === 0 ? route : "", ...cells]);
  });
  const sections = [...Map.groupBy(findings, ({ route }) => route)].map(
    ([route, ofRoute]) =>
      `\n${paint.strong(route)}\n${ofRoute.map((finding) => formatFinding(finding, paint)).join("")}`,
  );
  return routes.length === 0 ? "" : `\n${formatTable([...left, ...right], rows, paint)}${sections.join("")}`;
}

/** Why the run fails --max-round-trips, one line per reason. Start-up code counts only in a run without handlers, such as unit tests. */
export function roundTripViolations(routes: readonly RouteSummary[], limit: number): readonly string[] {
  if (routes.length === 0) {
    return ["--max-round-trips checked nothing: the application made no KV call"];
  }
  const handlers = routes.filter(({ kind }) => kind !== "background");
  return (handlers.length > 0 ? handlers : routes)
    .filter(({ kind, roundTripsMax }) => roundTripsMax > (kind === "unattributed" ? 0 : limit))
    .map(({ kind, route, region, roundTripsMax }) => {
      const reason = kind === "unattributed" ? "cannot tell which request waited for that" : `is ${limit}`;
      return `${route} made ${counted(roundTripsMax, "sequential round trip")} from ${region}; --max-round-trips ${reason}`;
    });
}

function formatFinding({ summary, durationMs, savedMs, frames, advice }: Finding, paint: Paint): string {
  const fix = savedMs >= 1 ? `${advice} (saves ${formatMs(savedMs)})` : advice;
  const parts = [paint.warning(summary), formatMs(durationMs), frames.join(" < "), fix && paint.faint(fix)];
  return `    ${parts.filter(Boolean).join("  ")}\n`;
}
