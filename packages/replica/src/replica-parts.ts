// The parts of a replica, wired to each other: who is told of what is written here and nowhere else.
import type { InstantMs } from "@kvorum/base";
import { Applier } from "./apply/applier.ts";
import { Compactor } from "./apply/compactor.ts";
import { VisibleEntries } from "./apply/visible-entries.ts";
import { Activity } from "./cluster/activity.ts";
import { ClusterNews } from "./cluster/cluster-news.ts";
import { ClusterVersion, PROTOCOL_VERSION } from "./cluster/cluster-version.ts";
import { OpenQuestions } from "./cluster/open-questions.ts";
import { Participation } from "./cluster/participation.ts";
import { RpoLedger } from "./cluster/rpo-ledger.ts";
import type { Standing } from "./cluster/standing.ts";
import { EpochDesk } from "./failover/epoch-desk.ts";
import { LeaderlessProbe } from "./failover/leaderless-probe.ts";
import { CommitTimes } from "./log/commit-times.ts";
import { SerialLog } from "./log/serial-log.ts";
import { ControlDesk } from "./operator/control-desk.ts";
import { ENDLESS_ROOM, isLackOfRoom } from "./ports/disk-room.ts";
import { SourceLine } from "./pulling/source-line.ts";
import type { ReplicaOptions } from "./replica-options.ts";
import { GuestOperations } from "./requests/guest-operations.ts";
import { ReadServer } from "./requests/read-server.ts";
import { type LeaderView, Router } from "./requests/router.ts";
import { type RoleChange, Roles, type RolesOptions } from "./roles/roles.ts";
import { AgeProofs } from "./shipping/age-proofs.ts";
import { CatchUp } from "./shipping/catch-up.ts";
import { DivergenceAlarm } from "./shipping/divergence-alarm.ts";
import { Shipping } from "./shipping/shipping.ts";
import { SourcePlan } from "./shipping/source-plan.ts";
import { Adversary } from "./staleness/adversary.ts";
import { DiskDesk } from "./turn/disk-desk.ts";
import { LeaderWork } from "./turn/leader-work.ts";
import { LeadershipWatch } from "./turn/leadership-watch.ts";
import { LinkProbe } from "./turn/link-probe.ts";
import { OrderlyStop } from "./turn/orderly-stop.ts";
import { PeerHeartbeats } from "./turn/peer-heartbeats.ts";
import { RoleMail } from "./turn/role-mail.ts";

/** What the parts ask of the loop. */
export interface LoopHooks {
  readonly requestTurn: () => void;
  readonly leaderView: (now: InstantMs) => LeaderView;
}

export interface ReplicaParts {
  readonly standing: Standing;
  readonly applier: Applier;
  readonly commitTimes: CommitTimes;
  readonly rpo: RpoLedger;
  readonly adversary: Adversary;
  readonly readServer: ReadServer;
  readonly router: Router;
  readonly guests: GuestOperations;
  readonly news: ClusterNews;
  readonly alarm: DivergenceAlarm;
  readonly ages: AgeProofs;
  readonly epochs: EpochDesk;
  readonly controls: ControlDesk;
  readonly catchUp: CatchUp;
  readonly compactor: Compactor;
  readonly leaderless: LeaderlessProbe;
  readonly leadership: LeadershipWatch;
  readonly shipping: Shipping;
  readonly probe: LinkProbe;
  readonly roles: Roles;
  readonly participation: Participation;
  readonly visible: VisibleEntries;
  readonly mail: RoleMail;
  readonly work: LeaderWork;
  readonly ending: OrderlyStop;
  readonly disk: DiskDesk;
  readonly activity: Activity;
  readonly heartbeats: PeerHeartbeats;
}

export function createReplicaParts(options: ReplicaOptions, standing: Standing, hooks: LoopHooks): ReplicaParts {
  const { placement, settings, ports, observer, witness = null } = options;
  const { clock, state, transport } = ports;
  const now = clock.now();
  const self = placement.datacenter;
  const commitTimes = new CommitTimes();
  const clusterVersion = new ClusterVersion(ports.findPeerVersion ?? (() => PROTOCOL_VERSION), observer);
  const shared = {
    clusterVersion,
    ...ports,
    standing,
    writes: new SerialLog(ports.log),
    commitTimes,
    rpo: new RpoLedger({ standing, commitTimes, region: placement.region }),
    applier: new Applier(state),
    witness,
    adversary: new Adversary(),
    activity: new Activity(),
    guests: new GuestOperations(transport),
    router: new Router({ ...settings, transport, clusterVersion, now }),
    observer,
    questions: new OpenQuestions(now),
    line: new SourceLine(),
    onPersisted: hooks.requestTurn,
    // A write that waited for room is given up when the replica stops.
    onFatal: (error: unknown): void =>
      desks.ending.isStopped && isLackOfRoom(error) ? undefined : options.onFatal(error),
    room: state.room ?? ENDLESS_ROOM,
    now,
    self,
    want: (change: RoleChange): boolean => roles.want(change),
    roles: (): Roles => roles,
  };
  const news = new ClusterNews({ ...shared, ...ports });
  const alarm = new DivergenceAlarm({ ...shared, applied: shared.applier.digest });
  const epochs = new EpochDesk({ ...shared, news, self: placement, regionLeaseMs: settings.regionLeaseMs });
  const desks = {
    news,
    alarm,
    epochs,
    ages: new AgeProofs({ ...shared, epochs: () => epochs }),
    catchUp: new CatchUp(shared),
    leaderless: new LeaderlessProbe({ ...shared, news }),
    leadership: new LeadershipWatch({ ...shared, epochs }),
    compactor: new Compactor({ ...settings, ...shared, onDone: hooks.requestTurn }),
    ending: new OrderlyStop(shared),
    disk: new DiskDesk({ ...shared, ...hooks }),
  };
  const participation = new Participation({ ...shared, ...desks });
  const sources = new SourcePlan({ ...shared, ...desks });
  const shipping = new Shipping({ ...settings, ...shared, ...desks, participation });
  const parts = { ...shared, ...desks, participation, sources, shipping };
  const roles: Roles = new Roles({ ...options, ...parts, reads: settings.reads, ...roleHooks(parts, () => visible) });
  const visible: VisibleEntries = new VisibleEntries({ ...shared, ...desks, leaderView: hooks.leaderView });
  return {
    ...parts,
    roles,
    visible,
    readServer: new ReadServer({ ...shared, ...placement }),
    controls: new ControlDesk({ self, standing, epochs }),
    heartbeats: new PeerHeartbeats({ ...parts, roles }),
    probe: new LinkProbe(clock, transport),
    work: new LeaderWork(parts),
    mail: new RoleMail({ ...parts, roles, appliedIndex: () => shared.applier.appliedIndex }),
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
  "standing" | "applier" | "adversary" | "alarm" | "ages" | "epochs" | "catchUp" | "compactor" | "shipping"
> &
  Pick<ReplicaOptions["ports"], "log" | "clock"> & { readonly sources: SourcePlan; readonly questions: OpenQuestions };

/** What a role needs of the other parts, and what they must hear when it changes. */
function roleHooks(parts: HookParts, visible: () => VisibleEntries): RoleHooks {
  const { log, clock, standing, applier, adversary, alarm, ages, epochs, catchUp, compactor, sources, shipping } =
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
      standing.learn(applier.cluster);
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
