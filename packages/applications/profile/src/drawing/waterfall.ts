// The KV calls of one request on a time axis. Sequential round trips show as a staircase.

import { formatCount, formatMs } from "@kvorum/base";
import { type Markup, markup } from "@kvorum/drawing";
import type { ProfiledCall, ProfiledRequest } from "../profile.ts";
import { framesText } from "./labels.ts";
import { shortenKeys } from "./short-keys.ts";

export function Waterfall({ request }: { readonly request: ProfiledRequest }): Markup {
  const { calls, callsOmitted, roundTrips, primaryRegion, kvMs } = request;
  const shortKeys = shortenKeys(calls.map(({ key }) => key));
  // A call that was not awaited may end after the response.
  const spanMs = Math.max(request.durationMs, ...calls.map(({ offsetMs, durationMs }) => offsetMs + durationMs));
  return markup`<p class="waterfall-summary">
<span>${formatCount(calls.length + callsOmitted, "KV call")}, <strong>${formatCount(roundTrips, "sequential round trip")}</strong> to ${primaryRegion}</span>
<span>${formatMs(kvMs)} in KV, ${formatMs(Math.max(0, request.durationMs - kvMs))} elsewhere</span>
<span class="muted"><span class="dot to-primary"></span>primary region</span>
<span class="muted"><span class="dot to-replica"></span>nearest replica</span>
</p>
<table class="waterfall">
<thead><tr>
<th scope="col">Call</th><th scope="col">Line</th><th scope="col">Served by</th><th scope="col">Time</th>
<th scope="col"><span class="waterfall-axis"><span>0</span> <span>${formatMs(spanMs)}</span></span></th>
</tr></thead>
<tbody>${calls.map((call) => row(call, shortKeys.get(call.key) ?? call.key, spanMs))}</tbody>
</table>
${callsOmitted === 0 ? null : markup`<p class="empty">${formatCount(callsOmitted, "more call")} not recorded.</p>`}`;
}

function row(call: ProfiledCall, shortKey: string, spanMs: number): Markup {
  const { method, key, consistency, frames, offsetMs, durationMs } = call;
  const percent = (ms: number): string => `${((100 * Math.max(0, ms)) / (spanMs || 1)).toFixed(2)}%`;
  const details = `${key}, database: ${call.database || "default"}, entries: ${call.entries}, bytes: ${call.valueBytes}`;
  const reconnected = call.hasReconnected
    ? markup`<span class="tag" title="The client had been idle, so this call includes a connection set-up">reconnected</span> `
    : null;
  const timing = `from ${formatMs(offsetMs)} to ${formatMs(offsetMs + durationMs)}`;
  return markup`<tr>
<th scope="row" title=${details}><code><strong>${method}</strong> ${shortKey}</code> <span class="muted">${consistency}</span> ${reconnected}${problem(call)}</th>
<td title=${framesText(frames)}><code>${frames[0] ?? "–"}</code></td>
<td class="muted">${call.servedBy ?? "–"}</td>
<td>${formatMs(durationMs)}</td>
<td title=${timing}><span class="waterfall-bar ${call.toPrimary ? "to-primary" : "to-replica"}" style="margin-left:${percent(offsetMs)};width:${percent(durationMs)}"></span></td>
</tr>`;
}

function problem({ outcome, stale, missedWrite }: ProfiledCall): Markup | null {
  if (outcome !== "ok") {
    return markup`<span class="tag danger">${outcome === "check_failed" ? "conflict" : outcome}</span>`;
  }
  if (stale === null) {
    return markup`<span class="tag" title="Staleness could not be determined">unchecked</span>`;
  }
  const missed =
    missedWrite &&
    markup`<div class="bad">missed the write at ${framesText(missedWrite.frames)} in ${missedWrite.region}</div>`;
  return stale ? markup`<span class="tag danger">stale</span>${missed}` : null;
}
