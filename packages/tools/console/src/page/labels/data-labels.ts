// The one source of every label of a value or a write, from versionstamps, epochs and error codes. What they do not show is
// `unknown`.
import { isLost, type KeyVersion, type LostRange } from "../../protocol/key-version.ts";
import type { Watched } from "../../protocol/scene.ts";
import type { Failure } from "../../protocol/update.ts";
import type { ActionRecord, History } from "../model.ts";

export type ValueLabel = "current" | "stale" | "lost" | "unknown";
export type WriteLabel = "saved" | "lost" | "failed" | "unknown";

export interface Evidence {
  /** Versions of the key that were committed by the time of the value. */
  readonly known: readonly KeyVersion[];
  /** The result of a strong read at that time or later; null without one. */
  readonly latest: KeyVersion | null;
  readonly lost: readonly LostRange[];
}

export interface Commit extends KeyVersion {
  readonly committedAtMs: number;
}

export interface LabelledRead {
  readonly label: ValueLabel;
  /** Set for a stale read. */
  readonly missed: Commit | null;
}

export function labelOfValue(seen: KeyVersion, evidence: Evidence): ValueLabel {
  const { known, latest, lost } = evidence;
  if (seen.versionstamp !== null && isLost(seen.versionstamp, lost)) {
    return "lost";
  }
  if (findMissed(seen, known, lost) !== null) {
    return "stale";
  }
  if (latest === null || isLost(latest.position, lost)) {
    return "unknown";
  }
  if (latest.versionstamp === seen.versionstamp) {
    return "current";
  }
  // An absent key has no versionstamp of its own, so only the comparison shows that its deletion was lost.
  return isLost(seen.position, lost) && latest.position < seen.position ? "lost" : "unknown";
}

/** The label at the time of its response, unless its value was lost since. Null: not a read that has been answered. */
export function labelOfRead({ ended, latest }: ActionRecord, history: History): LabelledRead | null {
  if (ended?.outcome.kind !== "read") {
    return null;
  }
  const { outcome: seen, atMs } = ended;
  const verified = latest?.committedAtMs == null ? [] : [{ ...latest, committedAtMs: latest.committedAtMs }];
  const known = [...commitsOf(seen.keyId, history), ...verified].filter(({ committedAtMs }) => committedAtMs <= atMs);
  // A strong read may be concurrent with a commit that precedes its response.
  const evidence = seen.isStrong ? { known: [], latest: seen } : { known, latest: latest ?? null };
  const label = labelOfValue(seen, { ...evidence, lost: history.lost });
  return { label, missed: label === "stale" ? findMissed(seen, known, history.lost) : null };
}

/** The label of one region's value of the watched key. */
export function labelOfWatched(seen: KeyVersion, watched: Watched, history: History): ValueLabel {
  const { keyId, askedAtMs, values, latest } = watched;
  const known = [
    ...commitsOf(keyId, history).filter(({ committedAtMs }) => committedAtMs <= askedAtMs),
    ...values.flatMap(({ version }) => (typeof version === "string" ? [] : version)),
    ...(latest === null ? [] : [latest]),
  ];
  return labelOfValue(seen, { known, latest, lost: history.lost });
}

/** Null: not a write that has ended. */
export function labelOfWrite({ act, ended }: ActionRecord, { lost }: Pick<History, "lost">): WriteLabel | null {
  if (ended?.outcome.kind === "written") {
    return isLost(ended.outcome.version.position, lost) ? "lost" : "saved";
  }
  const isWrite = act.kind === "set" || act.kind === "delete" || act.kind === "enqueue";
  return isWrite && ended?.outcome.kind === "failed" ? labelOfFailedWrite(ended.outcome) : null;
}

/** A request may have reached the console before the page lost its connection. */
export function labelOfFailedWrite({ code }: Failure): Extract<WriteLabel, "failed" | "unknown"> {
  return code === "outcome_unknown" || code === "lost" ? "unknown" : "failed";
}

/** The newest version that has survived, if it replaces the one that was seen. */
function findMissed<T extends KeyVersion>(seen: KeyVersion, known: readonly T[], lost: readonly LostRange[]): T | null {
  const newest = known
    .filter(({ position }) => position > seen.position && !isLost(position, lost))
    .reduce<T | null>((a, b) => (a !== null && a.position >= b.position ? a : b), null);
  return newest?.versionstamp === seen.versionstamp ? null : newest;
}

/** The acknowledged writes of the page's clients. The last leg of a write begins with its commit. */
function commitsOf(keyId: string, { records }: History): readonly Commit[] {
  return records.flatMap(({ ended, legs }) =>
    ended?.outcome.kind === "written" && ended.outcome.keyId === keyId
      ? { ...ended.outcome.version, committedAtMs: legs?.at(-1)?.sentAtMs ?? ended.atMs }
      : [],
  );
}
