// Findings, each with its source line, its cost and the suggested fix.

import { formatCount, formatMs } from "@kvorum/base";
import { type Markup, markup } from "@kvorum/drawing";
import type { FindingKind, FindingSummary } from "../profile.ts";
import { framesText } from "./labels.ts";

const TITLES: Readonly<Record<FindingKind, string>> = {
  sequential_reads: "Sequential reads",
  sequential_writes: "Sequential writes",
  repeated_read: "Repeated read",
  separate_writes: "Separate writes",
  list_batches: "List in batches",
  unlimited_list: "List without a limit",
  conflict_retries: "Conflict retries",
  missed_own_write: "Missed own write",
};

export interface FindingListOptions {
  readonly findings: readonly FindingSummary[];
  /** Lets an interactive page link a finding to its requests. */
  readonly renderRoute?: (finding: FindingSummary) => Markup;
}

export function FindingList({ findings, renderRoute }: FindingListOptions): Markup {
  if (findings.length === 0) {
    return markup`<p class="empty">No avoidable round trips or missed writes.</p>`;
  }
  const items = findings.map((finding) => {
    const { kind, route, frames, summary, advice, savedMs, durationMs, occurrences, regions } = finding;
    const isStale = kind === "missed_own_write";
    return markup`<li>
<p class="finding-head">
<span class="tag ${isStale ? "danger" : "warning"}">${TITLES[kind]}</span>
<code>${framesText(frames)}</code>
${isStale ? null : markup`<span>${advice === "" ? `costs ${formatMs(durationMs)}` : `the fix saves ${formatMs(savedMs)}`}</span>`}
</p>
<p><code>${summary}</code></p>
<p class="muted">${renderRoute?.(finding) ?? route} · <span title=${regions.join(", ")}>${formatCount(occurrences, "time")}</span>${advice && ` · ${advice}`}</p>
</li>`;
  });
  return markup`<ul class="finding-list">${items}</ul>`;
}
