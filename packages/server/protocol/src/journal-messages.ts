// A node's journal: the raw events from which a scenario computes lag, staleness and data at risk.
import { parseDatacenterId } from "@kvorum/base";
import type { LinkCounters } from "@kvorum/wan";
import type { JournalPage__Output, JournalPage as JournalPageInput } from "./gen/kvorum/v1/JournalPage.ts";

export interface JournalCursor {
  /** Identifies the process. */
  readonly openedAtMs: number;
  readonly sequence: number;
}

export interface JournalStep {
  /** `received`, `flushed`, `applied` or `snapshot` (JournalStepKind of replica). */
  readonly kind: string;
  readonly epoch: number;
  readonly index: number;
  readonly atMs: number;
  readonly isLearner: boolean;
}

export interface JournalEntry {
  readonly epoch: number;
  readonly index: number;
  /** NaN: unknown. */
  readonly commitAtMs: number;
  readonly sizeBytes: number;
  /** The role of the replica that applied the entry: `leader`, `follower` or `learner`. */
  readonly role: string;
  /** What it wrote (journalKeyOf of measurements). Empty at a learner. */
  readonly keys: readonly Uint8Array[];
}

export interface JournalRead {
  readonly atMs: number;
  /** readFingerprintOf of measurements. */
  readonly fingerprint: number;
}

export interface JournalQuorum {
  readonly atMs: number;
  /** From the leader's append until the entry was durable at a majority of voters. */
  readonly quorumMs: number;
}

export interface JournalPage {
  readonly next: JournalCursor;
  /** Whether nothing was lost since the cursor. */
  readonly isContinuous: boolean;
  readonly hasMore: boolean;
  readonly asOfMs: number;
  readonly steps: readonly JournalStep[];
  readonly entries: readonly JournalEntry[];
  readonly reads: readonly JournalRead[];
  readonly quorums: readonly JournalQuorum[];
  readonly inboundLinks: readonly LinkCounters[];
}

export function journalPageToMessage(page: JournalPage): JournalPageInput {
  return {
    ...page,
    steps: [...page.steps],
    entries: page.entries.map((entry) => ({ ...entry, keys: [...entry.keys] })),
    reads: [...page.reads],
    quorums: [...page.quorums],
    inboundLinks: [...page.inboundLinks],
  };
}

/** @throws KvorumError invalid_argument — an invalid name */
export function journalPageFromMessage(message: JournalPage__Output): JournalPage {
  return {
    ...message,
    next: message.next ?? { openedAtMs: 0, sequence: 0 },
    inboundLinks: message.inboundLinks.map((link) => ({ ...link, from: parseDatacenterId(link.from) })),
  };
}
