// The doctor's check of what archivers have reported to the nodes: one finding for each destination.
import { formatRoughMs, shellWord } from "@kvorum/base";
import type { ArchiveStatus, NodeRuntime } from "@kvorum/protocol";
import type { Finding } from "./finding.ts";
import { ARCHIVE_AGE_MS_MAX, ARCHIVE_SILENCE_MS_MAX } from "./limits.ts";

interface Answers {
  readonly statuses: readonly { readonly runtime?: Pick<NodeRuntime, "archives"> }[];
  readonly clusterFlag: string;
}

export function archiveFindings({ statuses, clusterFlag }: Answers): readonly Finding[] {
  const latestFirst = statuses
    .flatMap(({ runtime }) => runtime?.archives ?? [])
    .sort((a, b) => a.silenceMs - b.silenceMs);
  return [...Map.groupBy(latestFirst, ({ destination }) => destination)]
    .sort(([a], [b]) => a.localeCompare(b))
    .flatMap(([, reports]) => reports.slice(0, 1).map((report) => findingOf(report, clusterFlag)));
}

function findingOf({ destination, ageMs, silenceMs, problem }: ArchiveStatus, clusterFlag: string): Finding {
  const name = "archive";
  if (silenceMs > ARCHIVE_SILENCE_MS_MAX) {
    return {
      name,
      verdict: "bad",
      detail: Number.isFinite(silenceMs)
        ? `the archiver of ${destination} has not reported for ${Math.round(silenceMs / 1000)} s${problem && `; its last report: ${problem}`}`
        : `the cluster was archived to ${destination} before it was restored, and no archiver has reported since`,
      remedy: `start kvorum archive run again; if it was stopped for good: kvorum archive retire ${shellWord(destination)}${clusterFlag}`,
    };
  }
  const point = Number.isFinite(ageMs)
    ? `the newest restorable point is ${formatRoughMs(ageMs)} old`
    : "there is no restorable point";
  const detail = `${point} in ${destination}${problem && `; ${problem}`}`;
  const verdict = ageMs > ARCHIVE_AGE_MS_MAX ? "bad" : problem === "" ? "good" : "warning";
  return {
    name,
    verdict,
    detail,
    remedy: verdict === "good" ? null : "check that kvorum archive run is running, and read its output",
  };
}
