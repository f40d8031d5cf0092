import { addMs, createWallMs, type DatacenterId, mustExist, parseDatacenterId } from "@kvorum/base";
import { expect, test } from "vitest";
import { READ_BROADCAST_INTERVAL_MS } from "./limits.ts";
import type { Raft } from "./raft.ts";
import { RaftEnvironment } from "./testing/raft-environment.ts";

const TIMING = { heartbeatIntervalMs: 100, electionTimeoutMs: 1_000 };
/** A message takes one step of 1 ms. */
const RTT_MS = 2;
const LEADER = parseDatacenterId("a");

/** Voters on virtual time, whose leader is ticked only at its `wakeAtMs`, as a replica does. */
class ReadStream {
  readonly environment: RaftEnvironment;
  /** The recipients of each heartbeat round. */
  readonly rounds = new Map<number, DatacenterId[]>();
  readonly latenciesMs: number[] = [];
  readonly #pending = new Map<number, number>();

  constructor(voters: string) {
    const options = { ids: [..."abcde"], voters: [...voters], seed: 1, timing: TIMING, disks: new Map() };
    this.environment = new RaftEnvironment({ ...options, reads: { kind: "read_index" } });
    for (let i = 0; i < 100 && this.leader.commitIndex === 0; i++) {
      this.environment.now = this.leader.status.isRecovering ? this.environment.now : this.#electionAtMs();
      this.run(20);
    }
    expect(this.leader.role).toBe("leader");
    this.environment.onReady = ({ id }, { messages, confirmedReads }) => {
      for (const message of messages) {
        if (id === LEADER && message.kind === "heartbeat" && message.round > 0) {
          this.rounds.set(message.round, [...(this.rounds.get(message.round) ?? []), message.to]);
        }
      }
      for (const { readSequence } of confirmedReads) {
        this.latenciesMs.push(this.environment.now - mustExist(this.#pending.get(readSequence), "the read"));
        this.#pending.delete(readSequence);
      }
    };
  }

  get leader(): Raft {
    return this.environment.raft(LEADER);
  }

  get latestRecipients(): readonly DatacenterId[] {
    return [...this.rounds.values()].at(-1) ?? [];
  }

  get pendingReads(): number {
    return this.#pending.size;
  }

  /** Starts one read per ms. */
  read(count: number): void {
    for (let i = 0; i < count; i++) {
      const ticket = this.leader.readIndex(this.environment.now);
      this.#pending.set(ticket.ok ? ticket.readSequence : Number.NaN, this.environment.now);
      this.environment.takeReady(LEADER);
      this.run(1);
    }
  }

  run(durationMs: number): void {
    const { environment } = this;
    for (let i = 0; i < durationMs; i++) {
      environment.now = addMs(environment.now, 1);
      const running = [...environment.voters.values()].filter(({ raft }) => raft !== undefined);
      for (const from of running) {
        for (const to of running) {
          while (environment.link(from.id, to.id).length > 0) {
            environment.deliver(from.id, to.id);
          }
        }
      }
      if (environment.now >= this.leader.wakeAtMs) {
        this.leader.tick(environment.now);
      }
      for (const voter of running) {
        environment.takeReady(voter.id);
        if (voter.writing !== undefined) {
          environment.persist(voter.id);
        }
      }
    }
  }

  #electionAtMs(): RaftEnvironment["now"] {
    return addMs(this.environment.now, Math.max(0, this.leader.wakeAtMs - this.environment.now));
  }
}

test.for([
  { voters: "abc", asked: 1 },
  { voters: "abcde", asked: 2 },
])("reads: most rounds of a stream go to $asked of the followers in $voters", ({ voters, asked }) => {
  const stream = new ReadStream(voters);
  stream.read(200);

  const sizes = [...stream.rounds.values()].map((recipients) => recipients.length);
  expect(new Set(sizes)).toEqual(new Set([asked, voters.length - 1]));
  expect(sizes.filter((size) => size === asked).length).toBeGreaterThan(150);
  expect(Math.max(...stream.latenciesMs)).toBe(RTT_MS);
});

test("reads: a round that follows a pause goes to all followers", () => {
  const stream = new ReadStream("abc");
  for (let i = 0; i < 20; i++) {
    stream.read(1);
    stream.run(READ_BROADCAST_INTERVAL_MS);
  }
  expect([...stream.rounds.values()].filter((recipients) => recipients.length !== 2)).toEqual([]);
});

const FAILURES = [
  { voters: "abc", next: undefined },
  { voters: "abcde", next: undefined },
  { voters: "abc", next: "abcde" },
  { voters: "abc", next: "ade" },
  { voters: "abcde", next: "abc" },
  { voters: "abcde", next: "ade" },
].flatMap((cluster) => [0, 30].map((readsAfter) => ({ ...cluster, readsAfter })));

test.for(FAILURES)(
  "reads: a failed follower that is being asked adds at most 10 ms ($voters, changing to $next, $readsAfter more reads)",
  ({ voters, next, readsAfter }) => {
    const latenciesMs: number[] = [];
    // The failure falls on every phase of the broadcast interval, and of the membership change.
    for (let readsBefore = 1; readsBefore <= 2 * READ_BROADCAST_INTERVAL_MS; readsBefore++) {
      const stream = new ReadStream(voters);
      const { leader, environment } = stream;
      // Without writes, the periodic heartbeat is at its slowest.
      leader.setIdle(true);
      stream.read(5);
      if (next !== undefined) {
        const membership = { voters: [...next].map(parseDatacenterId), learners: [] };
        expect(leader.changeConfiguration(membership, createWallMs(0), environment.now).ok).toBe(true);
      }
      stream.read(readsBefore);
      const asked = stream.latestRecipients.find((follower) => leader.configuration.voters.includes(follower));
      environment.crash(mustExist(asked, "a voter that was asked"), false);
      stream.read(readsAfter);
      stream.run(TIMING.heartbeatIntervalMs);

      expect(stream.pendingReads).toBe(0);
      latenciesMs.push(...stream.latenciesMs);
    }
    expect(Math.max(...latenciesMs)).toBeGreaterThan(RTT_MS);
    expect(Math.max(...latenciesMs)).toBeLessThanOrEqual(RTT_MS + READ_BROADCAST_INTERVAL_MS);
  },
);
