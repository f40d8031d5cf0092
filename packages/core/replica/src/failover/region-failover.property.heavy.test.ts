// Seeded test of leases against claims. Under message loss and delay, restarts, pauses mid-promise, wiped disks and
// clock drift within the bound, two leaders never serve at once and no epoch begins twice.
// A failing run prints its seed; `run(seed)` reproduces it.
import {
  addMs,
  createEpoch,
  createInstantMs,
  createLogIndex,
  createPrng,
  type DatacenterId,
  type Epoch,
  type InstantMs,
  mustExist,
  type Prng,
  parseDatacenterId,
  parseRegion,
} from "@kvorum/base";
import type { Member } from "@kvorum/raft";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { highestEpochOf, isFrozen } from "../log/lineage.ts";
import type { LineageRecord } from "../ports/log-store.ts";
import type { ControlMessage } from "../ports/peer-transport.ts";
import { EpochClaim } from "./epoch-claim.ts";
import { answerClaim } from "./epoch-promises.ts";
import { EpochRecovery, RECOVERY_CLAIM_ID } from "./epoch-recovery.ts";
import { LeasePromises } from "./lease-promises.ts";
import { RegionLease } from "./region-lease.ts";

const DRIFT = 0.02;
const LEASE_MS = 10_000;
const RUN_MS = 50_000;
const LAST_INDEX = createLogIndex(10);

interface Outcome {
  /** The epochs begun, in order. */
  readonly begun: readonly Epoch[];
  /** The number of events after which some leader was serving. */
  readonly eventsServed: number;
}

const BLANK: LineageRecord = { epoch: createEpoch(0), promised: null, resetting: false };

/** One datacenter's process and disk. */
class Datacenter {
  readonly member: Member;
  readonly #world: World;
  readonly #rate: number;
  readonly #skewMs: number;
  /** On disk. */
  record: LineageRecord = BLANK;
  leads = false;
  isDown = false;
  /** Incremented on every restart: work that was in flight never completes. */
  #incarnation = 0;
  #isPromising = false;
  #promises: LeasePromises;
  #lease: RegionLease;
  #claim: EpochClaim | null = null;
  /** Set after a disk wipe, until it has recovered its promises. */
  #recovery: EpochRecovery | null = null;

  constructor(member: Member, world: World) {
    this.member = member;
    this.#world = world;
    this.#rate = 1 + DRIFT * world.random.integer(-1, 1);
    this.#skewMs = world.random.integer(0, 1_000_000);
    this.#promises = this.#createPromises();
    this.#lease = this.#createLease();
  }

  get now(): InstantMs {
    return createInstantMs(this.#skewMs + this.#rate * this.#world.realMs);
  }

  get serves(): boolean {
    return !this.isDown && this.leads && !this.#isPromising && !isFrozen(this.record) && this.#lease.isHeld(this.now);
  }

  restart(): void {
    this.#incarnation += 1;
    this.#isPromising = false;
    this.#claim = null;
    this.#promises = this.#createPromises();
    this.#lease = this.#createLease();
    this.#recovery &&= this.#createRecovery();
  }

  wipe(): void {
    this.record = BLANK;
    this.leads = false;
    this.restart();
    this.#recovery = this.#createRecovery();
  }

  claim(isPrimaryDown: boolean): void {
    if (this.#recovery !== null) {
      return;
    }
    this.#claim ??= new EpochClaim({
      self: this.member,
      members: this.#world.members,
      claimId: this.#world.random.integer(1, 2 ** 30),
      ends: this.record.epoch,
      isPrimaryDown,
      isLeaseNeeded: true,
      now: this.now,
      deadlineAtMs: addMs(this.now, 3 * LEASE_MS),
    });
  }

  tick(): void {
    if (this.leads) {
      for (const { to, message } of this.#lease.tick(this.now)) {
        this.#world.send(this, to, message);
      }
    }
    for (const { to, message } of this.#recovery?.tick(this.now) ?? []) {
      this.#world.send(this, to, message);
    }
    for (const { to, message } of this.#claim?.tick(this.now) ?? []) {
      if (to === this.member.datacenter) {
        this.receive(to, message);
      } else {
        this.#world.send(this, to, message);
      }
    }
    this.#followClaim();
  }

  receive(from: DatacenterId, message: ControlMessage): void {
    switch (message.kind) {
      case "lease_request": {
        if (this.#recovery !== null) {
          return;
        }
        const answer = this.#promises.answer(message, this.now);
        if (answer.kind === "grant") {
          this.#world.send(this, from, answer.message);
        }
        return;
      }
      case "lease_grant":
        this.#lease.granted(from, message);
        return;
      case "epoch_claim":
        this.#answerClaim(from, message);
        return;
      case "epoch_promise":
        this.#claim?.promised(from, message, this.now);
        return;
      case "epoch_refused":
        if (message.claimId === RECOVERY_CLAIM_ID) {
          this.#recover(from, message);
        } else {
          this.#claim?.refused(from, message, this.now);
        }
        return;
      default:
        throw new Error(`not part of this world: ${message.kind}`);
    }
  }

  #answerClaim(from: DatacenterId, message: Extract<ControlMessage, { readonly kind: "epoch_claim" }>): void {
    const isMute = this.#recovery !== null && message.claimId !== RECOVERY_CLAIM_ID;
    if (this.#isPromising || isMute) {
      return;
    }
    const leaseRemainingMs = this.#promises.leaseRemainingMs(this.now);
    const log = { logEpoch: createEpoch(0), lastIndex: LAST_INDEX };
    const answer = answerClaim({ record: this.record, ...log, leaseRemainingMs }, message, from);
    if (answer.kind === "promise") {
      this.#promise(answer.record, message.epoch);
    } else if (from === this.member.datacenter) {
      this.receive(from, answer.message);
    } else {
      this.#world.send(this, from, answer.message);
    }
  }

  /** Flushed after a short delay; a restart before the flush loses it. */
  #promise(record: LineageRecord, epoch: Epoch): void {
    const incarnation = this.#incarnation;
    this.#isPromising = true;
    this.#promises.fenceBefore(epoch);
    this.#world.later(this.#world.random.integer(0, 20), () => {
      if (incarnation === this.#incarnation) {
        this.#isPromising = false;
        this.record = record;
      }
    });
  }

  #recover(from: DatacenterId, answer: Extract<ControlMessage, { readonly kind: "epoch_refused" }>): void {
    this.#recovery?.answered(from, answer);
    if (this.#recovery?.isDone) {
      this.record = this.#recovery.record;
      this.#promises.fenceBefore(highestEpochOf(this.record));
      this.#recovery = null;
    }
  }

  #followClaim(): void {
    const state = { record: this.record, logEpoch: createEpoch(0), lastIndex: LAST_INDEX };
    const step = this.#claim?.step(state, this.now);
    if (step?.kind === "refused") {
      this.#claim = null;
    }
    if (step?.kind === "begin" && !this.#isPromising) {
      this.#claim = null;
      this.record = { ...this.record, epoch: step.epoch };
      this.leads = true;
      this.#lease = this.#createLease();
      this.#world.begun.push(step.epoch);
    }
  }

  #createPromises(): LeasePromises {
    const epoch = highestEpochOf(this.record);
    return new LeasePromises({ durationMsMax: () => LEASE_MS, startedAtMs: this.now, epoch });
  }

  #createRecovery(): EpochRecovery {
    return new EpochRecovery(this.member.datacenter, this.#world.members);
  }

  #createLease(): RegionLease {
    const { members } = this.#world;
    const options = { durationMs: LEASE_MS, clockDriftShareMax: DRIFT };
    return new RegionLease({ epoch: this.record.epoch, self: this.member.datacenter, members, ...options });
  }
}

class World {
  readonly random: Prng;
  readonly members: readonly Member[];
  readonly begun: Epoch[] = [];
  realMs = 0;
  readonly #datacenters: ReadonlyMap<DatacenterId, Datacenter>;
  readonly #delayMsMax: number;
  readonly #lossPercent: number;
  /** Datacenters on one side of a partition. */
  #cut: ReadonlySet<DatacenterId> = new Set();
  #events: { readonly atMs: number; readonly order: number; readonly run: () => void }[] = [];
  #order = 0;

  constructor(seed: number) {
    this.random = createPrng(seed, "region-failover");
    const regions = this.random.integer(3, 5);
    this.members = Array.from({ length: regions }, (_, region) =>
      Array.from({ length: this.random.integer(1, 3) }, (_, i) => ({
        datacenter: parseDatacenterId(`r${region}-${i}`),
        region: parseRegion(`r${region}`),
      })),
    ).flat();
    this.#delayMsMax = [3, 400, 4000][this.random.integer(0, 2)] ?? 0;
    this.#lossPercent = this.random.integer(0, 2) * 15;
    this.#datacenters = new Map(this.members.map((member) => [member.datacenter, new Datacenter(member, this)]));
  }

  run(isPrimaryDown: boolean): Outcome {
    const all = [...this.#datacenters.values()];
    const [primary] = all;
    mustExist(primary, "a datacenter").leads = true;
    all.forEach((datacenter) => {
      this.#tickOften(datacenter);
    });
    this.#disturb(isPrimaryDown);
    let eventsServed = 0;
    for (let event = this.#events.shift(); event !== undefined && event.atMs < RUN_MS; event = this.#events.shift()) {
      this.realMs = event.atMs;
      event.run();
      const serving = all.filter((datacenter) => datacenter.serves);
      if (serving.length > 1) {
        const names = serving.map(({ member }) => member.datacenter).join(" and ");
        throw new Error(`${names} serve at ${this.realMs} ms`);
      }
      eventsServed += serving.length;
    }
    expect(new Set(this.begun).size, `epochs begun: ${this.begun.join(", ")}`).toBe(this.begun.length);
    return { begun: this.begun, eventsServed };
  }

  send(from: Datacenter, to: DatacenterId, message: ControlMessage): void {
    const isCut = this.#cut.has(from.member.datacenter) !== this.#cut.has(to);
    if (isCut || this.random.integer(1, 100) <= this.#lossPercent) {
      return;
    }
    const isQuick = this.random.integer(0, 1) === 0;
    this.later(this.random.integer(0, isQuick ? 3 : this.#delayMsMax), () => {
      const receiver = this.#mustFind(to);
      if (!receiver.isDown) {
        receiver.receive(from.member.datacenter, message);
      }
    });
  }

  later(delayMs: number, run: () => void): void {
    const event = { atMs: this.realMs + delayMs, order: this.#order++, run };
    const place = this.#events.findLastIndex(({ atMs }) => atMs <= event.atMs) + 1;
    this.#events.splice(place, 0, event);
  }

  #tickOften(datacenter: Datacenter): void {
    this.later(this.random.integer(1, 100), () => {
      if (!datacenter.isDown) {
        datacenter.tick();
      }
      this.#tickOften(datacenter);
    });
  }

  /** Injects partitions, restarts and claims at random times. A primary declared down fails once, permanently. */
  #disturb(isPrimaryDown: boolean): void {
    const datacenters = [...this.#datacenters.values()];
    const pick = (): Datacenter =>
      mustExist(datacenters[this.random.integer(0, datacenters.length - 1)], "a datacenter");
    const at = (run: () => void): void => this.later(this.random.integer(0, RUN_MS / 2), run);
    for (let i = this.random.integer(0, 4); i > 0; i--) {
      at(() => {
        this.#cut = new Set(this.#someOf(this.random.integer(0, 1) === 0).map(({ member }) => member.datacenter));
      });
    }
    for (let i = this.random.integer(0, 3); i > 0; i--) {
      at(() => pick().restart());
      at(() => {
        for (const datacenter of this.#someOf(true)) {
          datacenter.restart();
        }
      });
    }
    if (this.random.integer(0, 1) === 0) {
      at(() => pick().wipe());
    }
    if (isPrimaryDown) {
      this.#loseFirstRegion();
      return;
    }
    for (let i = this.random.integer(1, 3); i > 0; i--) {
      at(() => pick().claim(false));
    }
    if (this.random.integer(0, 1) === 0) {
      at(() => this.#cutOffFirstRegion());
    }
  }

  /** The case that forced failover exists for. In half of the runs, all other regions also lose power. */
  #cutOffFirstRegion(): void {
    const [primary, ...rest] = [...this.#datacenters.values()];
    const others = rest.filter(({ member }) => member.region !== primary?.member.region);
    this.#cut = new Set(others.map(({ member }) => member.datacenter));
    if (this.random.integer(0, 1) === 0) {
      this.later(this.random.integer(0, 500), () => {
        for (const datacenter of others) {
          datacenter.restart();
        }
      });
    }
    this.later(this.random.integer(500, 2000), () => others[0]?.claim(false));
  }

  #loseFirstRegion(): void {
    const datacenters = [...this.#datacenters.values()];
    const [primary] = datacenters;
    const others = datacenters.filter(({ member }) => member.region !== primary?.member.region);
    this.later(5000, () => {
      for (const datacenter of datacenters) {
        datacenter.isDown ||= !others.includes(datacenter);
      }
    });
    this.later(6000, () => others[this.random.integer(0, others.length - 1)]?.claim(true));
  }

  /** Picks about half of the datacenters, or about half of the regions with all their datacenters. */
  #someOf(areRegions: boolean): readonly Datacenter[] {
    const drawn = new Map<string, boolean>();
    return [...this.#datacenters.values()].filter(({ member }) => {
      const name = areRegions ? member.region : member.datacenter;
      const isDrawn = drawn.get(name) ?? this.random.integer(0, 1) === 1;
      drawn.set(name, isDrawn);
      return isDrawn;
    });
  }

  #mustFind(datacenter: DatacenterId): Datacenter {
    return mustExist(this.#datacenters.get(datacenter), datacenter);
  }
}

const run = (seed: number, isPrimaryDown = false): Outcome => new World(seed).run(isPrimaryDown);

const SEEDS = fc.integer({ min: 1, max: 2 ** 31 - 1 });

test("region failover: two leaders never serve at once, and no epoch begins twice", async () => {
  await fc.assert(
    fc.property(SEEDS, (seed) => void run(seed)),
    { numRuns: 150 },
  );
});

test("region failover: with the primary region permanently down another takes over, and only one serves", async () => {
  await fc.assert(
    fc.property(SEEDS, (seed) => void run(seed, true)),
    { numRuns: 40 },
  );
});

test("region failover: in these runs leaders do serve, and epochs do begin", () => {
  const outcomes = Array.from({ length: 20 }, (_, seed) => run(seed + 1));
  expect(outcomes.filter(({ begun }) => begun.length > 0).length).toBeGreaterThan(5);
  expect(outcomes.every(({ eventsServed }) => eventsServed > 0)).toBe(true);
});
