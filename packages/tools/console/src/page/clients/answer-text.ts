// Describes the outcome of a client operation.

import { formatCount, formatRoughMs } from "@kvorum/base";
import { type ClusterRegions, distinctNameOf } from "../../protocol/region-names.ts";
import type { ActionOutcome } from "../../protocol/update.ts";
import {
  type LabelledRead,
  labelOfRead,
  labelOfWrite,
  type ValueLabel,
  type WriteLabel,
} from "../labels/data-labels.ts";
import type { ActionRecord, History } from "../model.ts";

export interface AnswerText {
  readonly label: ValueLabel | WriteLabel | "pending";
  readonly headline: string;
  /** The value read, for highlighting. Undefined: not a read. Null: the key does not exist. */
  readonly value?: string | null;
  /** Why the label is not a good one. */
  readonly warning?: { readonly title: string; readonly text: string } | undefined;
  readonly line?: string;
}

const LOST_TEXT = "A forced failover discarded it.";

export function answerText(record: ActionRecord, history: History, cluster: ClusterRegions): AnswerText {
  const { act, ended } = record;
  if (ended === null) {
    return {
      label: "pending",
      headline: act.kind === "get" ? "Reading…" : act.kind === "delete" ? "Deleting…" : "Saving…",
    };
  }
  const { outcome, atMs } = ended;
  const took = formatRoughMs(ended.tookMs);
  const read = labelOfRead(record, history);
  if (outcome.kind === "read" && read !== null) {
    const line = `${outcome.datacenter} in ${distinctNameOf(cluster, outcome.region)} answered.`;
    return {
      label: read.label,
      headline: `Read in ${took}`,
      value: outcome.value,
      warning: warningOf(read, atMs),
      line: read.label === "lost" ? line : `${line} ${formatAge(outcome)}`,
    };
  }
  const label = labelOfWrite(record, history) ?? "failed";
  if (outcome.kind !== "written") {
    return { label, headline: `${label === "unknown" ? "Outcome unknown" : "Failed"} after ${took}` };
  }
  const copies = formatCount(outcome.datacentersDurable, "datacenter");
  return label === "lost"
    ? { label, headline: `Acknowledged in ${took}`, warning: { title: "Lost write.", text: LOST_TEXT } }
    : {
        label,
        headline: `${act.kind === "delete" ? "Deleted" : "Saved"} in ${took}`,
        line: `It is on disk in ${copies}; the others replicate it asynchronously.`,
      };
}

function warningOf({ label, missed }: LabelledRead, answeredAtMs: number): AnswerText["warning"] {
  if (missed !== null) {
    const before = formatRoughMs(answeredAtMs - missed.committedAtMs);
    return {
      title: "Stale read.",
      text: `It missed ${missed.value ?? "a deletion"}, committed ${before} before this answer.`,
    };
  }
  if (label === "lost") {
    return { title: "Lost value.", text: LOST_TEXT };
  }
  return label === "unknown" ? { title: "It may be stale.", text: "No leader has confirmed it." } : undefined;
}

/** The age of the state that served the read, as its datacenter reported it. */
function formatAge({ ageMs, isStrong }: Extract<ActionOutcome, { kind: "read" }>): string {
  if (isStrong) {
    return "This was the latest committed value.";
  }
  if (ageMs === null) {
    return "Its replication lag was unknown.";
  }
  return ageMs === 0 ? "It had every acknowledged commit." : `Its data was at most ${formatRoughMs(ageMs)} old.`;
}
