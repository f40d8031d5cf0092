// What a scenario reads from a node four times a second, in one message.
import { mustExist } from "@kvorum/base";
import { commitRecordFromMessage, commitRecordToMessage } from "./admin-messages.ts";
import type { CommitRecord, NodeStatus } from "./connections.ts";
import type { Observation__Output, Observation as ObservationInput } from "./gen/kvorum/v1/Observation.ts";
import {
  type JournalCursor,
  type JournalPage,
  journalPageFromMessage,
  journalPageToMessage,
} from "./journal-messages.ts";
import { nodeStatusFromMessage, nodeStatusToMessage } from "./node-status-message.ts";

export interface ObserveRequest {
  /** The `next` of the previous journal page; null: start now. */
  readonly cursor: JournalCursor | null;
  /** 0 requests no commits. */
  readonly commitsFromIndex: number;
}

export interface Observation {
  readonly status: NodeStatus;
  readonly journal: JournalPage;
  /** Only a leader sends commits. It sends whole entries, and may stop before its applied index. */
  readonly commits: readonly CommitRecord[];
  /** How long the node waited for a CPU at each sampled wake-up since the previous observation. */
  readonly schedulingDelaysMs: readonly number[];
}

export function observationToMessage({ status, journal, commits, schedulingDelaysMs }: Observation): ObservationInput {
  return {
    status: nodeStatusToMessage(status),
    journal: journalPageToMessage(journal),
    commits: commits.map(commitRecordToMessage),
    schedulingDelaysMs: [...schedulingDelaysMs],
  };
}

export function observationFromMessage(message: Observation__Output): Observation {
  return {
    status: nodeStatusFromMessage(mustExist(message.status ?? undefined, "the status of an observation")),
    journal: journalPageFromMessage(mustExist(message.journal ?? undefined, "the journal of an observation")),
    commits: message.commits.map(commitRecordFromMessage),
    schedulingDelaysMs: message.schedulingDelaysMs,
  };
}
