// Implements `kvorum links`: measures every link through the real data path, and checks it.

import { ClusterConnections, type ClusterRecord, mustFindCluster, runningNodes } from "@kvorum/launchers";
import { linkToleranceText } from "@kvorum/report";
import type { Column } from "@kvorum/report/table";
import { isLinkAsConfigured, type LinkRow, measureLinks } from "@kvorum/scenario";
import type { CliContext } from "../../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runInterruptible } from "../../frame/run-command.ts";
import type { Paint } from "../../output/paint.ts";
import { formatTable } from "../../output/table.ts";

export interface LinksOptions extends OutputOptions {
  readonly cluster?: string;
  readonly check?: boolean;
}

/** A link's measurement and its verdict. */
interface CheckedLink extends LinkRow {
  readonly deviationMs: number | null;
  readonly ok: boolean;
}

/** With `check`, exit code 1 when a link is out of tolerance. */
export async function runLinksCommand(context: CliContext, options: LinksOptions): Promise<void> {
  await runInterruptible(context, options, ({ signal }) => links(context, options, signal));
}

async function links(context: CliContext, options: LinksOptions, signal: AbortSignal): Promise<CommandReport> {
  const record = mustFindCluster(context.directory, options.cluster);
  const { wanEnabled, links: measured } = await measure(record, signal);
  const rows = measured.map((link) => checkLink(link, wanEnabled));
  const ok = rows.every((row) => row.ok);
  return {
    document: { wanEnabled, ok, links: rows },
    text: wanEnabled ? formatLinks(rows, context.paint) : formatRealLinks(rows, context.paint),
    exitCode: options.check && !ok ? 1 : 0,
  };
}

interface Measured {
  readonly wanEnabled: boolean;
  readonly links: readonly LinkRow[];
}

async function measure(record: ClusterRecord, signal: AbortSignal): Promise<Measured> {
  using connections = new ClusterConnections(record);
  signal.addEventListener("abort", () => connections[Symbol.dispose](), { once: true });
  // Whether remote nodes run is unknown: links to an unresponsive one show as down.
  const statuses =
    record.site.kind === "hosts"
      ? await connections.mustGetStatuses()
      : await Promise.all((await runningNodes(record)).map(({ datacenter }) => connections.of(datacenter).getStatus()));
  const admins = statuses.map(({ datacenter }) => connections.of(datacenter));
  const wanEnabled = statuses.some((status) => status.wanEnabled);
  return { wanEnabled, links: await measureLinks(admins, { signal, retry: wanEnabled, topology: record.topology }) };
}

/** With the WAN off a link has no expected latency: any response passes. */
function checkLink(link: LinkRow, wanEnabled: boolean): CheckedLink {
  const { configuredRttMs, measuredRttMs } = link;
  return {
    ...link,
    deviationMs: measuredRttMs === null || !wanEnabled ? null : measuredRttMs - configuredRttMs,
    ok: wanEnabled ? isLinkAsConfigured(link) : measuredRttMs !== null,
  };
}

const COLUMNS: readonly Column[] = [
  { title: "from", align: "left" },
  { title: "to", align: "left" },
  { title: "configured", align: "right" },
  { title: "measured", align: "right" },
  { title: "deviation", align: "right" },
];

function formatLinks(rows: readonly CheckedLink[], paint: Paint): string {
  const off = rows.filter(({ ok }) => !ok).length;
  const verdict =
    off === 0
      ? paint.good(`all ${rows.length} links are within ${linkToleranceText(rows)} of their round trip`)
      : paint.bad(`${off} of ${rows.length} links are off by more than ${linkToleranceText(rows)}, or do not respond`);
  return `${formatTable(
    COLUMNS,
    rows.map((row) => formatRow(row, paint)),
    paint,
  )}\n${verdict}\n`;
}

function formatRealLinks(rows: readonly CheckedLink[], paint: Paint): string {
  const silent = rows.filter(({ ok }) => !ok).length;
  const verdict =
    silent === 0
      ? "the emulated WAN is off: these are the round trips of the network itself"
      : paint.bad(`the emulated WAN is off, and ${silent} of ${rows.length} links do not respond`);
  const columns = COLUMNS.filter(({ title }) => title === "from" || title === "to" || title === "measured");
  return `${formatTable(
    columns,
    rows.map((row) => [row.from, row.to, formatMeasured(row, paint)]),
    paint,
  )}\n${verdict}\n`;
}

function formatRow(row: CheckedLink, paint: Paint): string[] {
  const { from, to, configuredRttMs, deviationMs } = row;
  const deviation = deviationMs === null ? "" : `${deviationMs >= 0 ? "+" : ""}${deviationMs.toFixed(2)} ms`;
  return [from, to, `${configuredRttMs.toFixed(2)} ms`, formatMeasured(row, paint), deviation];
}

function formatMeasured({ measuredRttMs, ok }: CheckedLink, paint: Paint): string {
  const text = measuredRttMs === null ? "no response" : `${measuredRttMs.toFixed(2)} ms`;
  return ok ? text : paint.bad(text);
}
