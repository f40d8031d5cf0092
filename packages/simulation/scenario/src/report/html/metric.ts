// A number from report.json on the page. It carries its path, so that a test can compare the page with the file.

import { formatMoment, formatMs, formatNumber } from "@kvorum/base";
import { type Markup, markup } from "@kvorum/drawing";

export interface MetricOptions {
  /** Its path in report.json, in JavaScript syntax: regions[0].writeMs.p50. */
  readonly path: string;
  readonly value: number;
  /** Displayed instead of the plain number. */
  readonly text?: string;
}

export function metricValue({ path, value, text = formatNumber(value) }: MetricOptions): Markup {
  return markup`<span class="figure" data-path="${path}" data-value="${value}">${text}</span>`;
}

/** A duration in ms, with its unit. */
export function duration(path: string, valueMs: number): Markup {
  return metricValue({ path, value: valueMs, text: formatMs(valueMs) });
}

/** A time since the start of the load. */
export function moment(path: string, atMs: number): Markup {
  return metricValue({ path, value: atMs, text: formatMoment(atMs) });
}

export function count(path: string, value: number): Markup {
  return metricValue({ path, value, text: value.toLocaleString("en-US") });
}

/** Appends a property with an arbitrary name to a path. */
export function member(path: string, name: string): string {
  return /^[A-Za-z_]\w*$/.test(name) ? `${path}.${name}` : `${path}[${JSON.stringify(name)}]`;
}
