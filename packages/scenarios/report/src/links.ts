// Compares the measured round-trip time of a link with its configuration.
import { LINK_TOLERANCE_FRACTION, LINK_TOLERANCE_MS } from "./limits.ts";
import type { LinkRow } from "./report.ts";

/**
 * Jitter is correlated in time, so all the round trips of a measurement may share one sample per direction. Those exceed this
 * many standard deviations in under 2% of measurements, and a link is measured up to four times.
 */
const LINK_TOLERANCE_JITTER_DEVIATIONS = 5;

/** How far the median of a link may be from what is configured, in ms. */
export function linkToleranceMs({ configuredRttMs, jitterMs = 0 }: LinkRow): number {
  const steadyMs = Math.max(LINK_TOLERANCE_MS, configuredRttMs * LINK_TOLERANCE_FRACTION);
  return steadyMs + LINK_TOLERANCE_JITTER_DEVIATIONS * jitterMs;
}

/** The tolerance of these links in words. */
export function linkToleranceText(links: readonly LinkRow[]): string {
  const hasJitter = links.some(({ jitterMs }) => jitterMs !== undefined);
  return `max(1 ms, 2 %)${hasJitter ? ` + ${LINK_TOLERANCE_JITTER_DEVIATIONS} × jitter` : ""}`;
}

/** No delay is emulated on it: its round trip is that of the network itself. */
export function isLinkReal({ configuredRttMs }: LinkRow): boolean {
  return configuredRttMs === 0;
}

/** A link's round-trip time in ms: as configured, or as measured for a real link. */
export function rttMsOf(link: LinkRow): number | null {
  return isLinkReal(link) ? link.measuredRttMs : link.configuredRttMs;
}

/** Whether a link's measurement matches its configuration. A real link only has to respond. */
export function isLinkAsConfigured(link: LinkRow): boolean {
  const { configuredRttMs, measuredRttMs, transmissionMs = 0 } = link;
  if (measuredRttMs === null) {
    return false;
  }
  const excessMs = measuredRttMs - configuredRttMs;
  const toleranceMs = linkToleranceMs(link);
  return isLinkReal(link) || (excessMs >= -toleranceMs && excessMs <= toleranceMs + transmissionMs);
}
