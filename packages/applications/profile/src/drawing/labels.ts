// Small labels that the parts of a request profile share.

import { formatCount, formatMs } from "@kvorum/base";
import { type Markup, markup, type RegionColors, RegionLabel } from "@kvorum/drawing";
import type { ProfiledRequest } from "../profile.ts";

/** `db.ts:37 < routes.ts:18`, as the terminal prints it. */
export function framesText(frames: readonly string[]): string {
  return frames.length === 0 ? "unknown line" : frames.join(" < ");
}

export interface RequestLineOptions extends RegionColors {
  readonly request: Omit<ProfiledRequest, "calls">;
}

/** One row of a list of requests. */
export function RequestLine({ request, colors }: RequestLineOptions): Markup {
  const { name, region, status, failed, findings, durationMs } = request;
  const found = formatCount(findings.length, "finding");
  return markup`<span class="request-line">
<span class="request-name" title=${name}>${name}</span>
<span>${findings.length === 0 ? null : markup`<span class="tag warning" role="img" aria-label=${found} title=${found}>!</span>`}</span>
${RegionLabel({ colors, region })}
<span class=${failed || (status ?? 0) >= 500 ? "bad" : "muted"}>${failed ? "error" : status}</span>
<span>${formatMs(durationMs)}</span>
</span>`;
}
