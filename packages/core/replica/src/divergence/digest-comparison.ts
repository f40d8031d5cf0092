// Compares this replica's rolling digest with its peers', index by index.
//
// Digests are chained: replicas that agree at an index agree at all earlier ones, and never agree again after
// diverging. So only the latest comparison per peer is kept, and comparisons at different indexes can be combined.
//
// The voters decide: a replica has diverged if more voters contradict it than agree. A sibling's mismatch is only a
// reason to ask them. The caller must exclude peers of another epoch, since states on a branch legitimately differ.
import { addMs, createInstantMs, createLogIndex, type DatacenterId, type InstantMs, type LogIndex } from "@kvorum/base";
import { DIGEST_GRACE_MS, DIGEST_STATEMENTS_AHEAD_MAX, DIGESTS_KEPT } from "../limits.ts";
import { IndexRing } from "../log/index-ring.ts";
import type { DigestStatement } from "../ports/peer-transport.ts";

/** A peer's digest at the first index with an observed mismatch; the states may have diverged earlier. */
export interface Contradiction {
  readonly datacenter: DatacenterId;
  readonly index: LogIndex;
  readonly own: string;
  readonly other: string;
}

/** `index` and `own` are those of the earliest contradiction. */
interface Difference {
  readonly index: LogIndex;
  readonly own: string;
  /** Both voters and learners, earliest first. */
  readonly others: readonly Contradiction[];
}

export type DigestVerdict =
  /** No voter contradicts this replica, or more voters agree with it than contradict it. The contradicting voters have then diverged. */
  | { readonly kind: "agrees" }
  /** Contradicted, and the deciding voters may still report. */
  | { readonly kind: "pending" }
  /** Contradicted, and the voters that reported are inconclusive. A learner queries those that have not reported. */
  | ({ readonly kind: "suspect" } & Difference)
  /** Contradicted by more voters than agree: this replica must stop serving. */
  | ({ readonly kind: "diverged" } & Difference);

interface Peer {
  /** Not yet applied here, ascending. Bounded by DIGEST_STATEMENTS_AHEAD_MAX. */
  ahead: readonly DigestStatement[];
  /** The latest comparison; null before the first. */
  compared: { readonly index: LogIndex; readonly own: string; readonly other: string } | null;
}

type Vote = "agreeing" | "contradicting" | "silent";

export interface DigestComparisonOptions {
  readonly self: DatacenterId;
  /** The initial digest; null if nothing was applied. */
  readonly applied: DigestStatement | null;
}

export class DigestComparison {
  readonly #self: DatacenterId;
  /** The digests of the locally applied entries. */
  readonly #digests = new IndexRing<string>(DIGESTS_KEPT);
  readonly #peers = new Map<DatacenterId, Peer>();
  #newest: DigestStatement | null = null;
  /** Whether any peer has disagreed since the state was replaced: a fast path for most iterations. */
  #isContradicted = false;
  /** When the latest contradiction was detected; meaningless while there is none. */
  #contradictedAtMs: InstantMs = createInstantMs(0);

  constructor({ self, applied }: DigestComparisonOptions) {
    this.#self = self;
    this.reset(applied);
  }

  /** The newest digest of this replica; null before anything was applied. */
  get newest(): DigestStatement | null {
    return this.#newest;
  }

  /** Records the digest of a locally applied entry. Call in log order. */
  applied(statement: DigestStatement, now: InstantMs): void {
    this.#remember(statement);
    for (const peer of this.#peers.values()) {
      while (peer.ahead[0] !== undefined && peer.ahead[0].index <= statement.index) {
        this.#compare(peer, peer.ahead[0], now);
        peer.ahead = peer.ahead.slice(1);
      }
    }
  }

  /** Records a peer's digest. */
  stated(from: DatacenterId, statement: DigestStatement, now: InstantMs): void {
    if (from === this.#self) {
      return;
    }
    const peer = this.#peers.getOrInsertComputed(from, () => ({ ahead: [], compared: null }));
    if (statement.index <= (this.#newest?.index ?? 0)) {
      this.#compare(peer, statement, now);
    } else if (peer.ahead.length < DIGEST_STATEMENTS_AHEAD_MAX && statement.index > (peer.ahead.at(-1)?.index ?? 0)) {
      peer.ahead = [...peer.ahead, statement];
    }
  }

  /**
   * The divergence verdict, for the caller to act and alert on.
   * @param voters of the current configuration, including this replica if it is one
   */
  verdict(voters: readonly DatacenterId[], now: InstantMs): DigestVerdict {
    if (!this.#isContradicted) {
      return { kind: "agrees" };
    }
    const others = this.#contradictions();
    const [first] = others;
    if (first === undefined) {
      return { kind: "agrees" };
    }
    const lastIndex = createLogIndex(Math.max(...others.map((other) => other.index)));
    const { agreeing, contradicting, silent } = this.#countVotes(voters, lastIndex);
    const hasGraceExpired = now >= addMs(this.#contradictedAtMs, DIGEST_GRACE_MS);
    const undecided = hasGraceExpired ? 0 : silent;
    if (agreeing > contradicting + undecided) {
      return { kind: "agrees" };
    }
    const difference = { index: first.index, own: first.own, others };
    if (contradicting > agreeing + undecided) {
      return { kind: "diverged", ...difference };
    }
    return undecided > 0 ? { kind: "pending" } : { kind: "suspect", ...difference };
  }

  /** The state was replaced: discards all comparisons. */
  reset(applied: DigestStatement | null): void {
    this.#digests.clear();
    this.#peers.clear();
    this.#isContradicted = false;
    this.#newest = null;
    if (applied !== null && applied.index > 0) {
      this.#remember(applied);
    }
  }

  #remember(statement: DigestStatement): void {
    this.#digests.set(statement.index, statement.digest);
    this.#newest = statement;
  }

  /** Compares at an index that both have applied. Ignores an index that was evicted here or is older than the last. */
  #compare(peer: Peer, { index, digest: other }: DigestStatement, now: InstantMs): void {
    const own = this.#digests.find(index);
    if (own === undefined || (peer.compared !== null && peer.compared.index > index)) {
      return;
    }
    // The first index of a contradiction is kept, unless the peer agrees again, which means that its state was
    // replaced.
    const contradicts = peer.compared !== null && peer.compared.own !== peer.compared.other;
    if (own !== other && !contradicts) {
      this.#isContradicted = true;
      this.#contradictedAtMs = now;
    }
    if (own === other || !contradicts) {
      peer.compared = { index, own, other };
    }
  }

  /**
   * Counts the voters' verdicts on this replica's state up to `index`. If it is a voter, it counts in its own favor.
   */
  #countVotes(voters: readonly DatacenterId[], index: LogIndex): Readonly<Record<Vote, number>> {
    const counts = { agreeing: 0, contradicting: 0, silent: 0 };
    for (const voter of voters) {
      counts[this.#voteOf(voter, index)]++;
    }
    return counts;
  }

  #voteOf(voter: DatacenterId, index: LogIndex): Vote {
    if (voter === this.#self) {
      return "agreeing";
    }
    const compared = this.#peers.get(voter)?.compared ?? null;
    if (compared !== null && compared.own !== compared.other) {
      return "contradicting";
    }
    return compared !== null && compared.index >= index ? "agreeing" : "silent";
  }

  #contradictions(): readonly Contradiction[] {
    return [...this.#peers]
      .flatMap(([datacenter, { compared }]) =>
        compared === null || compared.own === compared.other ? [] : [{ datacenter, ...compared }],
      )
      .sort((a, b) => a.index - b.index);
  }
}
