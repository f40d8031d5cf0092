// The pending reads of one key, or of the same ranges. A replica that is far behind has thousands on a hot key, and visiting each of them
// for each write would take quadratic time. But after its first missed versions, a read needs only the number of the later ones, and those
// that its own client wrote. So the group counts its versions, and adds the difference when the read leaves.
import type { ClientId } from "@kvorum/base";
import { type CommittedVersion, writerOf } from "./missed-version.ts";
import type { PendingRead } from "./pending-read.ts";

export class ReadGroup {
  /** The reads that need every version. */
  readonly #visited = new Set<PendingRead>();
  /** The others, each with the value of `#versions` when it was last visited. Created on demand, like the next. */
  #counted: Map<PendingRead, number> | undefined;
  /** Those of `#counted` that may yet miss a write of their own client. */
  #byClient: Map<ClientId | null, Set<PendingRead>> | undefined;
  #versions = 0;

  get isEmpty(): boolean {
    return this.#visited.size === 0 && !this.#counted?.size;
  }

  get reads(): readonly PendingRead[] {
    return [...this.#visited, ...(this.#counted?.keys() ?? [])];
  }

  add(read: PendingRead): void {
    this.#visited.add(read);
  }

  /** Completes the read's count of missed versions. */
  remove(read: PendingRead): void {
    this.#visited.delete(read);
    read.countMissed(this.#versions - (this.#counted?.get(read) ?? this.#versions));
    this.#counted?.delete(read);
    const clientId = read.audit?.clientId ?? null;
    const own = this.#byClient?.get(clientId);
    own?.delete(read);
    if (own?.size === 0) {
      this.#byClient?.delete(clientId);
    }
  }

  /** Precondition: the version was committed before every read of the group, and follows the earlier ones in the log. */
  miss(version: CommittedVersion): void {
    this.#versions += 1;
    const own = this.#byClient?.get(writerOf(version));
    for (const read of own ?? []) {
      read.verifySession(version);
      if (!read.awaitsOwnWrite) {
        own?.delete(read);
      }
    }
    for (const read of this.#visited) {
      read.miss(version);
      if (!read.needsVersionsAfter(version)) {
        this.#startCounting(read);
      }
    }
  }

  #startCounting(read: PendingRead): void {
    this.#visited.delete(read);
    this.#counted ??= new Map();
    this.#counted.set(read, this.#versions);
    if (read.awaitsOwnWrite) {
      const clientId = read.audit?.clientId ?? null;
      this.#byClient ??= new Map();
      this.#byClient.getOrInsertComputed(clientId, () => new Set<PendingRead>()).add(read);
    }
  }
}
