// Wires the replica's components together. All notifications between them are defined here.
import type { InstantMs } from "@kvorum/base";
import { Applier } from "./apply/applier.ts";
import { Compactor } from "./apply/compactor.ts";
import { VisibleEntries } from "./apply/visible-entries.ts";
import { Activity } from "./cluster/activity.ts";
import { Announcements } from "./cluster/announcements.ts";
import { ClusterVersion, PROTOCOL_VERSION } from "./cluster/cluster-version.ts";
import type { Membership } from "./cluster/membership.ts";
import { OpenQuestions } from "./cluster/open-questions.ts";
import { Participation } from "./cluster/participation.ts";
import { RpoLedger } from "./cluster/rpo-ledger.ts";
import { EpochCoordinator } from "./failover/epoch-coordinator.ts";
import { LeaderlessProbe } from "./failover/leaderless-probe.ts";
import { CommitTimes } from "./log/commit-times.ts";
import { SerialLog } from "./log/serial-log.ts";
import { FullDiskHandler } from "./loop/full-disk-handler.ts";
import { GracefulShutdown } from "./loop/graceful-shutdown.ts";
import { LeaderWork } from "./loop/leader-work.ts";
import { LeadershipWatch } from "./loop/leadership-watch.ts";
import { LinkProbe } from "./loop/link-probe.ts";
import { PeerHeartbeats } from "./loop/peer-heartbeats.ts";
import { RoleMessages } from "./loop/role-messages.ts";
import { ControlHandler } from "./operator/control-handler.ts";
import { isOutOfSpace, UNLIMITED_CAPACITY } from "./ports/disk-capacity.ts";
import { SourceLine } from "./pulling/source-line.ts";
import type { ReplicaOptions } from "./replica-options.ts";
import { ForwardedOperations } from "./requests/forwarded-operations.ts";
import { ReadServer } from "./requests/read-server.ts";
import { type LeaderView, Router } from "./requests/router.ts";
import { type RoleChange, Roles, type RolesOptions } from "./roles/roles.ts";
import { AgeProofs } from "./shipping/age-proofs.ts";
import { CatchUp } from "./shipping/catch-up.ts";
import { DivergenceAlarm } from "./shipping/divergence-alarm.ts";
import { Shipping } from "./shipping/shipping.ts";
import { SourcePlan } from "./shipping/source-plan.ts";
import { Adversary } from "./staleness/adversary.ts";

/** What the parts ask of the loop. */
export interface LoopHooks {
  readonly requestIteration: () => void;
  readonly leaderView: (now: InstantMs) => LeaderView;
}

export interface ReplicaParts {
  readonly membership: Membership;
  readonly applier: Applier;
  readonly commitTimes: CommitTimes;
  readonly rpo: RpoLedger;
  readonly adversary: Adversary;
  readonly readServer: ReadServer;
  readonly router: Router;
  readonly forwarded: ForwardedOperations;
  readonly announcements: Announcements;
  readonly alarm: DivergenceAlarm;
  readonly ages: AgeProofs;
  readonly epochs: EpochCoordinator;
  readonly controls: ControlHandler;
  readonly catchUp: CatchUp;
  readonly compactor: Compactor;
  readonly leaderless: LeaderlessProbe;
  readonly leadership: LeadershipWatch;
  readonly shipping: Shipping;
  readonly probe: LinkProbe;
  readonly roles: Roles;
  readonly participation: Participation;
  readonly visible: VisibleEntries;
  readonly messages: RoleMessages;
  readonly work: LeaderWork;
  readonly ending: GracefulShutdown;
  readonly disk: FullDiskHandler;
  readonly activity: Activity;
  readonly heartbeats: PeerHeartbeats;
}

export function createReplicaParts(options: ReplicaOptions, membership: Membership, hooks: LoopHooks): ReplicaParts {
  const { placement, settings, ports, observer, readObserver = null } = options;
  const { clock, state, transport } = ports;
  const now = clock.now();
  const self = placement.datacenter;
  const commitTimes = new CommitTimes();
  const clusterVersion = new ClusterVersion(ports.findPeerVersion ?? (() => PROTOCOL_VERSION), observer);
  const shared = {
    clusterVersion,
    ...ports,
    membership,
    writes: new SerialLog(ports.log),
    commitTimes,
    rpo: new RpoLedger({ membership, commitTimes, region: placement.region }),
    applier: new Applier(state),
    readObserver,
    adversary: new Adversary(),
    activity: new Activity(),
    forwarded: new ForwardedOperations(transport),
    router: new Router({ ...settings, transport, clusterVersion, now }),
    observer,
    questions: new OpenQuestions(now),
    line: new SourceLine(),
    onPersisted: hooks.requestIteration,
    // A write that waits for free space is aborted when the replica stops.
    onFatal: (error: unknown): void =>
      handlers.ending.isStopped && isOutOfSpace(error) ? undefined : options.onFatal(error),
    capacity: state.capacity ?? UNLIMITED_CAPACITY,
    now,
    self,
    want: (change: RoleChange): boolean => roles.want(change),
    roles: (): Roles => roles,
  };
  const announcements = new Announcements({ ...shared, ...ports });
  const alarm = new DivergenceAlarm({ ...shared, applied: shared.applier.digest });
  const epochs = new EpochCoordinator({
    ...shared,
    announcements,
    self: placement,
    regionLeaseMs: settings.regionLeaseMs,
  });
  const handlers = {
    announcements,
    alarm,
    epochs,
    ages: new AgeProofs({ ...shared, epochs: () => epochs }),
    catchUp: new CatchUp(shared),
    leaderless: new LeaderlessProbe({ ...shared, announcements }),
    leadership: new LeadershipWatch({ ...shared, epochs }),
    compactor: new Compactor({ ...settings, ...shared, onDone: hooks.requestIteration }),
    ending: new GracefulShutdown(shared),
    disk: new FullDiskHandler({ ...shared, ...hooks }),
  };
  const participation = new Participation({ ...shared, ...handlers });
  const sources = new SourcePlan({ ...shared, ...handlers });
  const shipping = new Shipping({ ...settings, ...shared, ...handlers, participation });
  const parts = { ...shared, ...handlers, participation, sources, shipping };
  const roles: Roles = new Roles({ ...options, ...parts, reads: settings.reads, ...roleHooks(parts, () => visible) });
  const visible: VisibleEntries = new VisibleEntries({ ...shared, ...handlers, leaderView: hooks.leaderView });
  return {
    ...parts,
    roles,
    visible,
    readServer: new ReadServer({ ...shared, ...placement }),
    controls: new ControlHandler({ self, membership, epochs }),
    heartbeats: new PeerHeartbeats({ ...parts, roles }),
    probe: new LinkProbe(clock, transport),
    work: new LeaderWork(parts),
    messages: new RoleMessages({ ...parts, roles, appliedIndex: () => shared.applier.appliedIndex }),
  };
}

type RoleHooks = Pick<
  RolesOptions,
  | "sources"
  | "mayTakeFrom"
  | "provenAsOfMs"
  | "appliedIndex"
  | "isStateBusy"
  | "onAsked"
  | "onWanted"
  | "onEpochEnding"
  | "onStateLeaving"
  | "onStateReplaced"
  | "onChanged"
>;

type HookParts = Pick<
  ReplicaParts,
  "membership" | "applier" | "adversary" | "alarm" | "ages" | "epochs" | "catchUp" | "compactor" | "shipping"
> &
  Pick<ReplicaOptions["ports"], "log" | "clock"> & { readonly sources: SourcePlan; readonly questions: OpenQuestions };

/** What a role needs of the other parts, and what they must hear when it changes. */
function roleHooks(parts: HookParts, visible: () => VisibleEntries): RoleHooks {
  const { log, clock, membership, applier, adversary, alarm, ages, epochs, catchUp, compactor, sources, shipping } =
    parts;
  return {
    sources: (leader) => sources.list(leader),
    provenAsOfMs: (now) => ages.knownAsOfMs(now),
    mayTakeFrom: (source) => epochs.sourceBound === null || epochs.sourceBound.source === source,
    appliedIndex: () => applier.appliedIndex,
    isStateBusy: () => compactor.isRunning || catchUp.isBusy,
    onAsked: (at) => ages.asked(at),
    onWanted: (change) => (change.kind === "install" ? undefined : catchUp.cancel()),
    onStateLeaving: () => shipping.closeSnapshots(),
    onStateReplaced: () => {
      applier.reload();
      adversary.stateReplaced();
      membership.learn(applier.cluster);
      alarm.reset(applier.digest);
      ages.reset();
      compactor.stateReplaced(log.base.index, clock.now());
      visible().stateReplaced();
    },
    onChanged: () => {
      parts.questions.closeAll();
      ages.reset();
      alarm.reset(applier.digest);
      epochs.roleChanged(clock.now());
    },
    onEpochEnding: () => visible().epochEnded(),
  };
}
