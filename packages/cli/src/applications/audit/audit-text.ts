// Formats an audit's findings as text: a table of reads by reader, and the worst examples.

import { counted, formatRoughMs } from "@kvorum/base";
import type { AuditedReads, AuditFindings, FoundExample } from "@kvorum/measurements";
import type { Column } from "@kvorum/report/table";
import { AUDIT_EXAMPLES_SHOWN_MAX } from "../../limits.ts";
import type { Paint } from "../../output/paint.ts";
import { formatTable } from "../../output/table.ts";
import type { ClusterAudit } from "./cluster-audit.ts";

const CLIENT_ID_SHOWN = 8;

const COLUMNS: readonly Column[] = [
  { title: "keys", align: "left" },
  { title: "client region", align: "left" },
  { title: "read at", align: "left" },
  { title: "reads", align: "right" },
  { title: "stale", align: "right" },
  { title: "age p50", align: "right" },
  { title: "p99", align: "right" },
  { title: "max", align: "right" },
  { title: "own write missed", align: "right" },
  { title: "went back", align: "right" },
];

export function formatAudit(audit: ClusterAudit, findings: AuditFindings, paint: Paint): string {
  const { groups, examples, totals } = findings;
  const notes = notesOn(audit, findings).map((note) => `${paint.warning(note)}\n`);
  if (totals.reads === 0) {
    return `${paint.faint("no eventual read was checked")}\n${notes.join("")}`;
  }
  const table = formatTable(
    COLUMNS,
    groups.map((reads) => formatReads(reads, paint)),
    paint,
  );
  const sentences = worstOf(examples).map((example) => `  ${sentenceOf(example)}\n`);
  const worst = sentences.length === 0 ? "" : `\n${paint.strong("worst")}\n${sentences.join("")}`;
  return `${table}${worst}\n${verdictOn(findings, paint)}\n${notes.join("")}`;
}

function formatReads(found: AuditedReads, paint: Paint): readonly string[] {
  const { group, reads, stale, staleness, readYourWrites, monotonicReads } = found;
  const age = (percentile: number): string => (stale === 0 ? "" : formatRoughMs(staleness.percentileMs(percentile)));
  const violations = (count: number): string => (count === 0 ? "" : paint.bad(String(count)));
  const place = group.database === "" ? group.keyPrefix : `${group.database} ${group.keyPrefix}`;
  return [
    place,
    group.clientRegion,
    readerOf(found),
    String(reads),
    stale === 0 ? "" : `${((100 * stale) / reads).toFixed(1)} %`,
    age(50),
    age(99),
    age(100),
    violations(readYourWrites),
    violations(monotonicReads),
  ];
}

/**
 * The call site, with the client's name if any; without either, the protocol. Watches are listed separately from reads.
 */
function readerOf({ group }: Pick<AuditedReads, "group">): string {
  const { callSite, clientName, source, readKind } = group;
  const named = [callSite, clientName].filter((text) => text !== "");
  const parts = [...(named.length === 0 ? [`(${source})`] : named), ...(readKind === "watch" ? ["watch"] : [])];
  return parts.join(" · ");
}

/** The worst example per call site and kind of finding, so that one call site does not fill the list. */
function worstOf(examples: readonly FoundExample[]): readonly FoundExample[] {
  const first = new Map<string, FoundExample>();
  for (const example of examples) {
    const name = JSON.stringify([example.group, example.kind]);
    first.set(name, first.get(name) ?? example);
  }
  return [...first.values()].slice(0, AUDIT_EXAMPLES_SHOWN_MAX);
}

function sentenceOf(example: FoundExample): string {
  const { group, datacenter, readAtMs, stalenessMs, versionsMissed, key, committedAtMs } = example;
  const [did, see] = group.readKind === "watch" ? ["showed", "show"] : ["read", "see"];
  const read = `${readerOf(example)} ${did} ${key} from ${group.clientRegion} at ${datacenter}, ${formatTime(readAtMs)}`;
  const committed = `committed ${formatTime(committedAtMs)}`;
  const writer = writerOf(example);
  switch (example.kind) {
    case "read_your_writes":
      return `${read}, and did not ${see} its own write, ${committed}`;
    case "monotonic_reads":
      return `${read}, and did not ${see} a write of ${writer}, ${committed}, that it had already seen`;
    case "stale": {
      const more = versionsMissed === 1 ? "" : `, and ${counted(versionsMissed - 1, "later one")}`;
      return `${read}, ${formatRoughMs(stalenessMs)} after a write of ${writer} that it did not ${see}, ${committed}${more}`;
    }
  }
}

function verdictOn({ groups, totals, readsUnjudged }: AuditFindings, paint: Paint): string {
  const { reads, stale, readYourWrites, monotonicReads } = totals;
  const more = readsUnjudged === 0 ? "" : `, and up to ${readsUnjudged} more that could not be checked`;
  const summary = `${counted(reads, "eventual read")}: ${stale} stale${more}`;
  const isWatchStale = groups.some(({ group, stale: ofGroup }) => group.readKind === "watch" && ofGroup > 0);
  const hint = isWatchStale ? `${HINT}, and is the only level that helps a watch` : HINT;
  if (readYourWrites + monotonicReads > 0) {
    const broken = `${readYourWrites} violated read-your-writes, ${monotonicReads} violated monotonic reads`;
    return `${paint.bad(`${summary}, ${broken}`)}\n${hint}`;
  }
  return stale + readsUnjudged > 0 ? `${paint.warning(summary)}\n${hint}` : paint.good(summary);
}

const HINT =
  'to avoid stale reads: { consistency: "session" } guarantees read-your-writes and monotonic reads, { level: ' +
  '"bounded", maxStalenessMs } limits staleness, "strong" reads from the leader';

const NAMELESS =
  "over KV Connect, each unnamed openKv() counts as a separate client: set DENO_KV_ACCESS_TOKEN=TOKEN~NAME to audit a program as one";

const UNCOMPARED_CAUSES =
  "an SDK client needs KVORUM_AUDIT=1, and over KV Connect a node keeps a limited number of stale reads";

function notesOn({ status, silent, restarted, waiting }: ClusterAudit, findings: AuditFindings): readonly string[] {
  const { groups, readsUngrouped, readsUnjudged, readsUncompared } = findings;
  const hasNameless = groups.some(({ group }) => group.source === "kv-connect" && group.clientName === "");
  return [
    ...(status === "stopped" ? ["the audit has been stopped: later reads are not included"] : []),
    ...silent.map((datacenter) => `${datacenter} does not answer: its reads are not included`),
    ...restarted.map((datacenter) => `${datacenter} restarted: its earlier reads are not included`),
    ...waiting.map(
      (datacenter) =>
        `${datacenter} has not applied all writes yet: some of its reads are still unchecked, until any pause or partition is healed`,
    ),
    ...(readsUngrouped === 0
      ? []
      : [`${counted(readsUngrouped, "read")} are not grouped: the group limit was reached`]),
    ...(readsUnjudged === 0
      ? []
      : [
          `${counted(readsUnjudged, "read")} could not be checked: a snapshot or a failover skipped what they missed, or too many were pending`,
        ]),
    ...(readsUncompared === 0
      ? []
      : [`${counted(readsUncompared, "stale read")} could not be checked for violations: ${UNCOMPARED_CAUSES}`]),
    ...(hasNameless ? [NAMELESS] : []),
  ];
}

function writerOf({ writerName, writer, clientId, group }: FoundExample): string {
  // A KV Connect client has no id, so its name identifies it.
  const isItsOwn = clientId === null ? writerName !== null && writerName === group.clientName : writer === clientId;
  if (isItsOwn) {
    return "its own";
  }
  if (writerName !== null) {
    return writerName;
  }
  return writer === null ? "the cluster or an unnamed client" : `client ${writer.slice(0, CLIENT_ID_SHOWN)}…`;
}

function formatTime(atMs: number): string {
  return new Date(atMs).toISOString().slice(11, 23);
}
