// A version that a stale read missed: its writer, and whether the reader was entitled to see it.
//
// Neither check has false positives. With each read, a client reports its acknowledged commits and the newest state it
// has seen. Anything omitted or not comparable does not count as a violation.
import { type ClientId, copyBytes, type InstantMs } from "@kvorum/base";
import { partsOfVersionstamp } from "@kvorum/keyspace";
import {
  type AppliedCommand,
  type AuditMetadata,
  type CommitId,
  includesSequence,
  type WrittenVersion,
} from "@kvorum/kv";
import type { MissedVersion } from "./read-verdict.ts";

/** A version written by an applied entry. */
export interface CommittedVersion {
  readonly written: WrittenVersion;
  /** The entry's commands. */
  readonly commands: readonly AppliedCommand[];
  readonly commitAtMs: InstantMs;
}

export function missedVersionOf(version: CommittedVersion): MissedVersion {
  const { written, commitAtMs } = version;
  const { key, versionstamp } = written;
  return {
    key: copyBytes(key, 0, key.length),
    versionstamp,
    commitAtMs,
    writer: writerOf(version),
  };
}

export function writerOf(version: CommittedVersion): ClientId | null {
  return commitIdOf(version)?.clientId ?? null;
}

/** The reader wrote this version and had received the acknowledgement. */
export function breaksReadYourWrites({ clientId, acknowledged }: AuditMetadata, version: CommittedVersion): boolean {
  const commitId = commitIdOf(version);
  return commitId !== null && commitId.clientId === clientId && includesSequence(acknowledged, commitId.sequence);
}

/**
 * The reader had already seen a state with this version. States are compared only within an epoch, since a later epoch
 * may have forked before this version.
 */
export function breaksMonotonicReads({ seen }: AuditMetadata, { written }: CommittedVersion): boolean {
  if (seen === null) {
    return false;
  }
  const { epoch, index } = partsOfVersionstamp(written.versionstamp);
  return epoch === seen.epoch && index <= seen.index;
}

function commitIdOf({ written, commands }: CommittedVersion): CommitId | null {
  return commands[partsOfVersionstamp(written.versionstamp).position]?.commitId ?? null;
}
