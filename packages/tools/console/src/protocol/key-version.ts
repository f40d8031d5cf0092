// What one read or write showed of a key, and the versions that forced failovers lost. The page derives its labels from these.

export interface KeyVersion {
  /** As text; null: the key does not exist. */
  readonly value: string | null;
  /** Null: the key does not exist. */
  readonly versionstamp: string | null;
  /** Its place in the order of commits: its versionstamp, or for an absent key that of a state without it. */
  readonly position: string;
}

/** The versionstamps above `after`, up to and including `until`. */
export interface LostRange {
  readonly after: string;
  readonly until: string;
}

export function isLost(versionstamp: string, lost: readonly LostRange[]): boolean {
  return lost.some(({ after, until }) => after < versionstamp && versionstamp <= until);
}
