// Watches of one client that would send the same long poll share it, so that a change costs the node one read and one response,
// however many of them wait for it. Each watch still decodes its own entries.
import { bytesToHex } from "@kvorum/base";
import { failedOutcome, type Outcome, type WatchOperation } from "@kvorum/kv";
import { onAbort } from "@kvorum/runtime";

type SendPoll = (signal: AbortSignal) => Promise<Outcome>;

interface SharedPoll {
  readonly cancelling: AbortController;
  /** Invariant: not empty while the poll can be joined. */
  readonly waiters: Set<(outcome: Outcome) => void>;
}

export class SharedPolls {
  /** The polls in flight, by name. */
  readonly #polls = new Map<string, SharedPoll>();

  /** Joins an equal poll in flight, or calls `send`. The poll is cancelled when all its watches are. */
  submit(operation: WatchOperation, signal: AbortSignal, send: SendPoll): Promise<Outcome> {
    const name = findName(operation);
    if (name === undefined || signal.aborted) {
      return send(signal);
    }
    const poll = this.#polls.get(name) ?? this.#start(name, send);
    return new Promise((resolve) => {
      const settle = (outcome: Outcome): void => {
        unsubscribe();
        poll.waiters.delete(settle);
        resolve(outcome);
      };
      poll.waiters.add(settle);
      const unsubscribe = onAbort(signal, () => {
        settle(failedOutcome("closed", "the watch was cancelled"));
        if (poll.waiters.size === 0) {
          this.#polls.delete(name);
          poll.cancelling.abort();
        }
      });
    });
  }

  #start(name: string, send: SendPoll): SharedPoll {
    const poll: SharedPoll = { cancelling: new AbortController(), waiters: new Set() };
    this.#polls.set(name, poll);
    // A submitter never rejects.
    void send(poll.cancelling.signal).then((outcome) => {
      // The name of a cancelled poll may belong to a newer one.
      if (poll.waiters.size > 0) {
        this.#polls.delete(name);
      }
      for (const settle of poll.waiters) {
        settle(outcome);
      }
    });
    return poll;
  }
}

/**
 * Equal polls have equal names. The bookmarks must be equal too: a forced failover may lose one and keep an older one.
 * @returns undefined for a first or strong read, which must begin after it was requested, and for an audited one, which the node
 * counts for its own call site
 */
function findName({ database = "", keys, seen, consistency, timeoutMs, audit }: WatchOperation): string | undefined {
  if (seen === null || consistency.level !== "session" || audit !== undefined) {
    return undefined;
  }
  const { epoch, index } = consistency.bookmark;
  const versions = seen.map((versionstamp) => versionstamp && bytesToHex(versionstamp));
  return `${epoch} ${index} ${timeoutMs} ${keys.map(bytesToHex)} ${versions} ${database}`;
}
