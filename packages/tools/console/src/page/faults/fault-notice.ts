// The notices about faults injected from the console: the progress or the error of the latest one, and the writes that a failover lost.

import { formatCount } from "@kvorum/base";
import type { FaultAction } from "@kvorum/cluster";
import { distinctNameOf } from "../../protocol/region-names.ts";
import { type Scene, votersOf } from "../../protocol/scene.ts";
import type { Event, Failure } from "../../protocol/update.ts";
import { failureText } from "../labels/failure-text.ts";
import type { ActionRecord } from "../model.ts";
import { describeFewVoters } from "./fault-menu.ts";

export interface FaultNotice {
  /** The id of the action. */
  readonly id: number;
  readonly severity: "waiting" | "good" | "bad";
  readonly description: string;
  /** The cluster's own message. */
  readonly details?: string | null;
  readonly lost?: LostWrites;
}

export interface LostWrites {
  /** Those of the console's two clients, oldest first. */
  readonly known: readonly { readonly versionstamp: string; readonly wrote: string }[];
  /** The number of all others; null if unknown. */
  readonly others: number | null;
  /** The quarantined branches that hold the lost writes. */
  readonly branches: readonly string[];
}

interface Past {
  readonly records: readonly ActionRecord[];
  readonly events: readonly Event[];
  readonly scene: Scene;
}

type Failover = Extract<FaultAction, { readonly kind: "failover" }>;

/** The errors of a failover that the state of the cluster causes. Their messages advise users of the command line. */
const REFUSAL_CODES: readonly string[] = ["expectation_failed", "epoch_refused", "no_leader", "deadline_exceeded"];

/** A loss stays true, so it is shown until the next loss. Any other notice ends with the next fault. */
export function faultNotices(past: Past): readonly FaultNotice[] {
  const faults = past.records.filter(({ act }) => act.kind === "fault");
  const loss = faults.flatMap((record) => lossNotice(record, past) ?? []).at(-1);
  const last = faults.at(-1);
  const latest = last === undefined || last.id === loss?.id ? null : resultNotice(last, past);
  return [latest ?? [], loss ?? []].flat();
}

/** Null if the map already shows the result, or the notice is no longer true. */
function resultNotice({ id, act, ended }: ActionRecord, { events, scene }: Past): FaultNotice | null {
  if (act.kind !== "fault") {
    return null;
  }
  const { action } = act;
  if (ended?.outcome.kind === "failed") {
    const isHealed = events.some(({ kind, atMs }) => kind === "healed" && atMs > ended.atMs);
    return isHealed ? null : { id, severity: "bad", ...describeFailure(action, ended.outcome, scene) };
  }
  if (action.kind !== "failover") {
    return null;
  }
  const region = distinctNameOf(scene, action.to);
  if (ended === null) {
    return { id, severity: "waiting", description: `Failing over to ${region}…` };
  }
  const isPrimary =
    ended.outcome.kind === "failed_over" && ended.outcome.epoch === scene.epoch && action.to === scene.primaryRegion;
  const description = `The failover to ${region} lost nothing.${describeFewVoters(region, votersOf(scene).length)}`;
  return isPrimary ? { id, severity: "good", description } : null;
}

function describeFailure(
  action: FaultAction,
  failure: Failure,
  scene: Scene,
): Pick<FaultNotice, "description" | "details"> {
  const failed = `${describeAction(action, scene)} failed`;
  if (action.kind !== "failover" || !REFUSAL_CODES.includes(failure.code)) {
    const { sentence, details } = failureText(failure);
    return { description: `${failed}: ${sentence}`, details };
  }
  if (action.force && action.primaryDown !== true && scene.isLeaseOff) {
    const primary = distinctNameOf(scene, scene.primaryRegion);
    return { description: `${failed}. Without a region lease, ${primary} could still be serving. Kill it first.` };
  }
  return { description: `${failed}. ${describeNeeds(action, scene)}`, details: failure.message };
}

function describeAction(action: FaultAction, scene: Scene): string {
  if (action.kind === "failover") {
    return `The ${action.force ? "forced" : "planned"} failover to ${distinctNameOf(scene, action.to)}`;
  }
  const places = "datacenters" in action ? action.datacenters : "b" in action ? [action.a, action.b] : [];
  const names = places.flatMap((place) => (place === null ? [] : distinctNameOf(scene, place)));
  return `The action “${action.kind}”${names.length === 0 ? "" : ` on ${names.join(", ")}`}`;
}

function describeNeeds({ to, force }: Failover, scene: Scene): string {
  const [source, target] = [scene.primaryRegion, to].map((region) => distinctNameOf(scene, region));
  return force
    ? `It needs ${source} to be down or cut off, and ${target} to reach a majority of the regions.`
    : `It needs a leader in ${source} that reaches ${target}. Heal the faults, or force the failover.`;
}

function lossNotice({ id, atMs, act, ended }: ActionRecord, { records, events, scene }: Past): FaultNotice | null {
  const lost = ended?.outcome.kind === "failed_over" ? ended.outcome.lost : null;
  if (lost === null || lost.commits === 0 || act.kind !== "fault" || act.action.kind !== "failover") {
    return null;
  }
  const { commits, versionstamps } = lost;
  const cost =
    commits === null
      ? "The number of lost writes is unknown."
      : `${formatCount(commits, "acknowledged write")} ${commits === 1 ? "was" : "were"} lost.`;
  const known = records.flatMap((record) => findWrite(record, versionstamps) ?? []);
  return {
    id,
    severity: "bad",
    description: `${distinctNameOf(scene, act.action.to)} took over by force. ${cost}`,
    lost: { known, others: commits === null ? null : commits - known.length, branches: branchesSince(events, atMs) },
  };
}

function findWrite({ act, ended }: ActionRecord, versionstamps: readonly string[]): LostWrites["known"][number] | null {
  const versionstamp = ended?.outcome.kind === "written" ? ended.outcome.version.position : null;
  if (versionstamp === null || !versionstamps.includes(versionstamp)) {
    return null;
  }
  switch (act.kind) {
    case "set":
      return { versionstamp, wrote: `${act.key} = ${act.value}` };
    case "delete":
      return { versionstamp, wrote: `${act.key} deleted` };
    case "enqueue":
      return { versionstamp, wrote: `${act.value} into the queue` };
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
