// The Admin service: decodes requests, calls the node's handlers, and encodes responses.

import type { Guard } from "@kvorum/access";
import {
  createEpoch,
  createLogIndex,
  EPOCH_MAX,
  KvorumError,
  LOG_INDEX_MAX,
  parseDatacenterId,
  parseRegion,
} from "@kvorum/base";
import {
  type AdminServiceHandlers,
  auditPlanFromMessage,
  auditToMessage,
  branchApplyProgressToMessage,
  branchCommandToMessage,
  branchToMessage,
  commitRecordToMessage,
  journalPageToMessage,
  type LogPosition,
  linkChangeToMessage,
  linkMeasurementToMessage,
  MEASURE_SAMPLES_DEFAULT,
  MEASURE_TIMEOUT_MS_DEFAULT,
  measurementsToMessage,
  nodeStatusToMessage,
  queueInspectionToMessage,
  stateChunkToMessage,
  tracedIndexesFromMessage,
  tracesToMessage,
  wanChangeFromMessage,
} from "@kvorum/protocol";
import { tokenFrom } from "./caller.ts";
import type { AdminHandlers } from "./node-services.ts";
import { serverStream } from "./server-stream.ts";
import { unary } from "./unary.ts";

export function createAdminService(admin: AdminHandlers, guard: Guard): AdminServiceHandlers {
  return {
    ...observerMethods(admin),
    ...auditMethods(admin),
    ...controlMethods(admin),
    ...branchMethods(admin),
    ...stateMethods(admin, guard),
  };
}

type ObserverMethods = Pick<
  AdminServiceHandlers,
  | "GetStatus"
  | "ConfigureWan"
  | "ConfigureAdversary"
  | "ConfigureDisk"
  | "Pause"
  | "MeasureLinks"
  | "TakeFigures"
  | "ReadJournal"
  | "TraceEntries"
  | "ReadCommits"
>;

function observerMethods(admin: AdminHandlers): ObserverMethods {
  return {
    GetStatus: unary(() => nodeStatusToMessage(admin.getStatus())),
    ConfigureWan: unary((request) => {
      const { enabled, active } = admin.configureWan(wanChangeFromMessage(request));
      return { enabled, active: active.map(linkChangeToMessage) };
    }),
    ConfigureAdversary: unary(({ boundMs }) => {
      admin.configureAdversary(boundMs ?? null);
      return {};
    }),
    ConfigureDisk: unary(({ flushDelayMs }) => {
      admin.configureDisk(flushDelayMs);
      return {};
    }),
    Pause: unary(({ durationMs }) => {
      admin.pause(durationMs);
      return {};
    }),
    MeasureLinks: unary(async ({ samples, timeoutMs }) => {
      const links = await admin.measureLinks({
        samples: samples === 0 ? MEASURE_SAMPLES_DEFAULT : samples,
        timeoutMs: timeoutMs === 0 ? MEASURE_TIMEOUT_MS_DEFAULT : timeoutMs,
      });
      return { links: links.map(linkMeasurementToMessage) };
    }),
    TakeFigures: unary(({ reset }) => measurementsToMessage(admin.takeFigures({ reset }))),
    ReadJournal: unary(({ cursor }) => journalPageToMessage(admin.readJournal(cursor))),
    TraceEntries: unary((request) => tracesToMessage(admin.traceEntries(tracedIndexesFromMessage(request)))),
    ReadCommits: serverStream(
      ({ fromIndex, toIndex }) => admin.readCommits({ fromIndex, toIndex: toIndex === 0 ? null : toIndex }),
      ({ commits, appliedIndex }) => ({ commits: commits.map(commitRecordToMessage), appliedIndex }),
    ),
  };
}

function auditMethods(admin: AdminHandlers): Pick<AdminServiceHandlers, "StartAudit" | "StopAudit" | "TakeAudit"> {
  return {
    StartAudit: unary((request) => {
      admin.startAudit(auditPlanFromMessage(request));
      return {};
    }),
    StopAudit: unary(() => {
      admin.stopAudit();
      return {};
    }),
    TakeAudit: unary(() => auditToMessage(admin.takeAudit())),
  };
}

type ControlMethods = Pick<
  AdminServiceHandlers,
  "ChangeConfiguration" | "TransferLeadership" | "BeginEpoch" | "Fence" | "AddMember" | "RemoveMember"
>;

function controlMethods(admin: AdminHandlers): ControlMethods {
  const control = <Request>(handle: (request: Request) => Promise<LogPosition>) =>
    unary(async (request: Request) => {
      const { ended, ...position } = await handle(request);
      return ended === undefined ? position : { ...position, ended: { ...ended, voters: [...ended.voters] } };
    });
  return {
    ChangeConfiguration: control(({ voters, learners }) =>
      admin.control({
        kind: "change_configuration",
        voters: voters.map(parseDatacenterId),
        learners: learners.map(parseDatacenterId),
      }),
    ),
    TransferLeadership: control(({ to }) => admin.control({ kind: "transfer_leadership", to: parseDatacenterId(to) })),
    BeginEpoch: control(({ voters, isPrimaryDown }) =>
      admin.control({ kind: "begin_epoch", voters: voters.map(parseDatacenterId), isPrimaryDown }),
    ),
    Fence: control(({ claimant }) => admin.control({ kind: "fence", claimant: parseDatacenterId(claimant) })),
    AddMember: control(({ datacenter, region, grpcAddress, httpAddress }) =>
      admin.addMember({
        datacenter: parseDatacenterId(datacenter),
        region: parseRegion(region),
        grpc: grpcAddress,
        http: httpAddress,
      }),
    ),
    RemoveMember: unary(({ datacenter }) => {
      admin.removeMember(parseDatacenterId(datacenter));
      return {};
    }),
  };
}

type BranchMethods = Pick<AdminServiceHandlers, "ListBranches" | "ReadBranch" | "ApplyBranch" | "ReadEpochTail">;

function branchMethods(admin: AdminHandlers): BranchMethods {
  return {
    ListBranches: unary(() => ({ branches: admin.listBranches().map(branchToMessage) })),
    ReadBranch: serverStream(
      ({ id }) => admin.readBranch(id),
      (commands) => ({ commands: commands.map(branchCommandToMessage) }),
    ),
    ReadEpochTail: serverStream(
      ({ epoch, forkIndex }) => admin.readEpochTail(parseFork(epoch, forkIndex)),
      ({ commitIndex, frames }) => ({ commitIndex, frames: [...frames] }),
    ),
    ApplyBranch: serverStream(({ id }) => admin.applyBranch(id), branchApplyProgressToMessage),
  };
}

function parseFork(epoch: number, forkIndex: number): Parameters<AdminHandlers["readEpochTail"]>[0] {
  if (epoch > EPOCH_MAX || forkIndex > LOG_INDEX_MAX) {
    throw new KvorumError(
      "invalid_argument",
      `cannot read epoch ${epoch} after ${forkIndex}: name an epoch up to ${EPOCH_MAX} and an index up to ${LOG_INDEX_MAX}`,
    );
  }
  return { epoch: createEpoch(epoch), forkIndex: createLogIndex(forkIndex) };
}

function stateMethods(
  admin: AdminHandlers,
  guard: Guard,
): Pick<AdminServiceHandlers, "ReadState" | "ReadLog" | "InspectQueue"> {
  return {
    ReadState: serverStream(() => admin.readState(), stateChunkToMessage),
    ReadLog: unary((request) => {
      if ((request.archived?.index ?? 0) > LOG_INDEX_MAX) {
        throw new KvorumError(
          "invalid_argument",
          `an archived index is at most ${LOG_INDEX_MAX}, found ${request.archived?.index}`,
        );
      }
      const page = admin.readLog(request);
      return { ...page, lineage: [...page.lineage], frames: [...page.frames] };
    }),
    InspectQueue: unary(async (query, { metadata }) => {
      // The gate sees only metadata, so the database is authorized here.
      const verdict = guard.authorize(tokenFrom(metadata), { rights: ["read"], database: query.database });
      if (!verdict.ok) {
        throw new KvorumError(verdict.code, verdict.message);
      }
      return queueInspectionToMessage(await admin.inspectQueue(query));
    }),
  };
}
