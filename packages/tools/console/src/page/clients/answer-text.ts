// Describes the outcome of a client operation.
import { formatCount, formatRoughMs } from "@kvorum/base";
import { placeOf } from "@kvorum/wan";
import type { ActionOutcome } from "../../protocol/update.ts";
import type { ActionRecord } from "../model.ts";

export interface AnswerText {
  /** `old`: a stale value. */
  readonly severity: "waiting" | "good" | "old" | "failed";
  readonly headline: string;
  /** The value read, for highlighting. Undefined: not a read. Null: the key does not exist. */
  readonly value?: string | null;
  readonly lines: readonly string[];
  /** The write that a stale read missed. */
  readonly missed: string | null;
}

export function answerText({ act, atMs, ended }: ActionRecord): AnswerText {
  if (ended === null) {
    return { severity: "waiting", headline: waitingFor(act.kind), lines: [], missed: null };
  }
  const tookMs = ended.atMs - atMs;
  const { outcome } = ended;
  switch (outcome.kind) {
    case "written":
      return {
        severity: "good",
        headline: `${act.kind === "delete" ? "Deleted" : "Saved"} in ${formatRoughMs(tookMs)}`,
        lines: [
          `It is on disk in ${formatCount(outcome.datacentersDurable, "datacenter")}; the others replicate it asynchronously.`,
        ],
        missed: null,
      };
    case "read":
      return readWords(outcome, tookMs);
    case "failed":
      return {
        severity: "failed",
        headline: `Failed after ${formatRoughMs(tookMs)}`,
        lines: [outcome.message],
        missed: null,
      };
    case "done":
    case "failed_over":
      return { severity: "good", headline: `Done in ${formatRoughMs(tookMs)}`, lines: [], missed: null };
  }
}

function waitingFor(kind: ActionRecord["act"]["kind"]): string {
  return kind === "get" ? "Reading…" : kind === "delete" ? "Deleting…" : "Saving…";
}

function readWords(read: Extract<ActionOutcome, { kind: "read" }>, tookMs: number): AnswerText {
  const { value, datacenter, region, missed } = read;
  return {
    severity: missed === null ? "good" : "old",
    headline: `Read in ${formatRoughMs(tookMs)}`,
    value,
    lines: [`${datacenter} in ${placeOf(region)} answered. ${formatAge(read)}`],
    missed:
      missed === null
        ? null
        : `It missed ${missed.value === null ? "a deletion" : missed.value}, committed ${formatRoughMs(missed.committedBeforeMs)} before this answer.`,
  };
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
