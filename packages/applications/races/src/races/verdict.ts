// Decides whether a serial order explains a concurrent run. The functions are pure, and verdict.test.ts has a case for each rule.
//
// Equal outcomes pass. A difference is a race only if the order of KV calls can be its cause. Outcomes that are equal only with ids and
// timestamps masked do not simply pass, because a mask may hide a lost write.
//
// For example, two requests each append a random id to one list, so no two runs have the same outcome. A run can be compared in three ways:
//
// masked    The values that change in a repetition are hidden. A list of one id differs from the serial orders' lists of two. But if
//           the list is stored as one string, all of it is hidden, and the outcomes are only similar.
// pinned    The runs are repeated while the clock stands still and each request draws the same id. "a" then differs from "a,b" and "b,a".
// samples   For ids that pinning does not control, such as a counter's in memory, the runs are repeated several times. They differ only if
//           some fact is true of all repetitions of one, and of none of the other.

/** A masked value that has at most this fraction of its serial size has lost a part. Ids vary less in length. */
const LOST_SIZE_FRACTION = 0.8;

export type Verdict =
  | { readonly kind: "pass" }
  /** `hidden-loss`: no comparison shows the difference, because it is behind a mask. */
  | { readonly kind: "race"; readonly reason: "failure" | "difference" | "hidden-loss" }
  | { readonly kind: "inconclusive"; readonly reason: "memory" }
  | { readonly kind: "inconclusive"; readonly reason: "hidden-value"; readonly key: Uint8Array };

/** The results of comparing a run with the serial orders, when none has exactly its outcome. */
export interface Comparisons {
  /** A serial order has the outcome once ids and timestamps are masked. */
  readonly isEqualMasked: boolean;
  /** A retry draws new values, so it may differ from every serial order in a way that masks miss. */
  readonly hasRetry: boolean;
  /** The result with the clock and the random values pinned. `unknown`: not tried, or pinning changed what the run does. */
  readonly pinned: Match | "unknown";
  /** Repetitions differ from a serial order only in values that also vary among them. */
  readonly isExplainedBySamples: boolean;
}

/** `similar`: equal apart from masked values. */
export type Match = "equal" | "similar" | "different";

export type Evidence = { readonly kind: "equal" | "failed" } | DifferentOutcome | SimilarOutcome;

export interface DifferentOutcome {
  readonly kind: "different";
  /** The actors can be ordered so that each call sees the same writes. */
  readonly isSerializable: boolean;
  /** The run has a stale read, a fault or a redelivery. */
  readonly hasDeviation: boolean;
  /** One actor had two conflicting calls in flight together. */
  readonly hasParallelConflict: boolean;
  /** An earlier run had this outcome although its calls were in a serial order. */
  readonly isKnownFromMemory: boolean;
}

export interface SimilarOutcome {
  readonly kind: "similar";
  readonly suspects: readonly SuspectKey[];
  /** Of repetitions of the run. A mask hides a whole string, and samples hide only its words that vary. */
  readonly samples?: { readonly areDifferent: boolean; readonly arePinned: boolean };
  /** A key with a wholly masked value, whose commit follows an outdated read outside its retry loop. */
  readonly opaqueRereadKey?: Uint8Array | undefined;
}

/** A key whose value has a mask, and may be wrong by the order of the calls. */
export interface SuspectKey {
  readonly key: Uint8Array;
  /** Its write lacks a check. The other suspects have calls that correct code also makes, so only their values can show a mistake. */
  readonly isUnchecked: boolean;
  /** Of its last value. */
  readonly sizeBytes: number;
  /** The same for each serial order; null if that order does not set the key. */
  readonly serialSizesBytes: readonly (number | null)[];
  /** In the samples it ends with one of a few values that recur, and with none of them in a serial order. */
  readonly hasOwnValues: boolean;
}

export function matchOf({ isEqualMasked, hasRetry, pinned, isExplainedBySamples }: Comparisons): Match {
  switch (pinned) {
    case "equal":
    case "similar":
      // Pinning can also remove a real difference, so it counts only if varying values can be the cause.
      return isEqualMasked || hasRetry || isExplainedBySamples ? pinned : "different";
    case "different":
      return isExplainedBySamples ? "similar" : "different";
    case "unknown":
      return isEqualMasked || isExplainedBySamples ? "similar" : "different";
  }
}

export function decide(evidence: Evidence): Verdict {
  switch (evidence.kind) {
    case "equal":
      return { kind: "pass" };
    case "failed":
      return { kind: "race", reason: "failure" };
    case "different":
      return decideDifferent(evidence);
    case "similar":
      return decideSimilar(evidence);
  }
}

function decideDifferent(evidence: DifferentOutcome): Verdict {
  const hasSerialCalls = evidence.isSerializable && !evidence.hasDeviation && !evidence.hasParallelConflict;
  return hasSerialCalls || evidence.isKnownFromMemory
    ? { kind: "inconclusive", reason: "memory" }
    : { kind: "race", reason: "difference" };
}

function decideSimilar({ suspects, samples, opaqueRereadKey }: SimilarOutcome): Verdict {
  if (suspects.some(hasShrunk)) {
    return { kind: "race", reason: "hidden-loss" };
  }
  if (samples?.areDifferent) {
    return { kind: "race", reason: "difference" };
  }
  const unchecked = suspects.filter(({ isUnchecked }) => isUnchecked);
  // Unless it is pinned, a timestamp also recurs in one schedule, and differs in the others.
  if (samples?.arePinned && unchecked.some(({ hasOwnValues }) => hasOwnValues)) {
    return { kind: "race", reason: "hidden-loss" };
  }
  const key = unchecked[0]?.key ?? opaqueRereadKey;
  return key === undefined ? { kind: "pass" } : { kind: "inconclusive", reason: "hidden-value", key };
}

function hasShrunk({ isUnchecked, sizeBytes, serialSizesBytes }: SuspectKey): boolean {
  const isComparable = isUnchecked || !serialSizesBytes.includes(null);
  return isComparable && serialSizesBytes.every((serialBytes) => sizeBytes <= LOST_SIZE_FRACTION * (serialBytes ?? 0));
}
