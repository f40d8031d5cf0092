// The notice about the latest fault injected from the page: its progress, its error, or the writes that a failover lost.
import { placeOf } from "@kvorum/wan";
import type { ActionOutcome, Event } from "../../protocol/update.ts";
import type { ActionRecord } from "../model.ts";

export interface LostWrite {
  readonly versionstamp: string;
  /** The written value, if a client of this page wrote it; otherwise null. */
  readonly wrote: string | null;
}

export interface FaultNotice {
  /** The id of the action. */
  readonly id: number;
  readonly severity: "waiting" | "good" | "bad";
  readonly description: string;
  /** What a forced failover lost. */
  readonly lostWrites: readonly LostWrite[];
  /** The quarantined branches that hold the lost writes. */
  readonly branches: readonly string[];
}

/** Null if the map already shows the result. The losses of a forced failover are shown until the next one. */
export function faultNotice(records: readonly ActionRecord[], events: readonly Event[]): FaultNotice | null {
  const faults = records.filter(({ act }) => act.kind === "fault");
  const latest = noticeOf(faults.at(-1), records, events);
  if (latest !== null) {
    return latest;
  }
  const failover = noticeOf(faults.findLast(isFailover), records, events);
  return failover?.severity === "good" ? null : failover;
}

function isFailover({ act }: ActionRecord): boolean {
  return act.kind === "fault" && act.action.kind === "failover";
}

function noticeOf(
  record: ActionRecord | undefined,
  records: readonly ActionRecord[],
  events: readonly Event[],
): FaultNotice | null {
  if (record?.act.kind !== "fault") {
    return null;
  }
  const { id } = record;
  const { action } = record.act;
  const region = action.kind === "failover" ? placeOf(action.to) : "";
  if (record.ended === null) {
    return action.kind === "failover" ? plain(id, "waiting", `Failing over to ${region}…`) : null;
  }
  const { outcome } = record.ended;
  switch (outcome.kind) {
    case "failed":
      return plain(id, "bad", outcome.message);
    case "failed_over":
      return failoverNotice({ id, region }, outcome.lost, { records, branches: branchesSince(events, record.atMs) });
    case "written":
    case "read":
    case "done":
      return null;
  }
}

type Lost = Extract<ActionOutcome, { kind: "failed_over" }>["lost"];

function failoverNotice(
  { id, region }: { readonly id: number; readonly region: string },
  lost: Lost,
  { records, branches }: { readonly records: readonly ActionRecord[]; readonly branches: readonly string[] },
): FaultNotice {
  if (lost === null || lost.commits === 0) {
    return plain(id, "good", `${region} takes the writes. Nothing was lost.`);
  }
  const { commits, versionstamps } = lost;
  const cost =
    commits === null
      ? "The number of lost writes is unknown."
      : `${commits} acknowledged ${commits === 1 ? "write was" : "writes were"} lost.`;
  return {
    id,
    severity: "bad",
    description: `${region} took over by force. ${cost}`,
    lostWrites: versionstamps.map((versionstamp) => ({ versionstamp, wrote: wroteAt(versionstamp, records) })),
    branches,
  };
}

function wroteAt(versionstamp: string, records: readonly ActionRecord[]): string | null {
  const writer = records.find(({ ended }) => {
    const outcome = ended?.outcome;
    return outcome?.kind === "written" && outcome.version.position === versionstamp;
  });
  switch (writer?.act.kind) {
    case "set":
      return `${writer.act.key} = ${writer.act.value}`;
    case "delete":
      return `${writer.act.key} deleted`;
    case "enqueue":
      return `${writer.act.value} into the queue`;
    default:
      return null;
  }
}

function branchesSince(events: readonly Event[], sinceMs: number): readonly string[] {
  const kept = events.filter((event) => event.kind === "branch_kept").filter(({ atMs }) => atMs >= sinceMs);
  return [...Map.groupBy(kept, ({ branch }) => branch)].map(([branch, copies]) => {
    const places = copies.map(({ datacenter }) => datacenter).join(" and ");
    return `${places} ${copies.length === 1 ? "keeps" : "keep"} the lost writes as branch ${branch}`;
  });
}

function plain(id: number, severity: FaultNotice["severity"], description: string): FaultNotice {
  return { id, severity, description, lostWrites: [], branches: [] };
}
