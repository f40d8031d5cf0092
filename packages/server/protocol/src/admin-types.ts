// The domain types of admin.proto's fields. tools/generate-proto.ts writes them into the generated types, and admin-codec.ts
// validates and converts the values where a message arrives. A field that is not listed has its protobuf type.
import {
  bytesToHex,
  createTerm,
  EPOCH_MAX,
  hexToBytes,
  KvorumError,
  LOG_INDEX_MAX,
  parseClientId,
  parseDatacenterId,
  parseRegion,
} from "@kvorum/base";
import { versionstampFromBytes } from "@kvorum/keyspace";
import type { StateTable } from "@kvorum/kv";
import type protobuf from "protobufjs";
import { AUDIT_EXAMPLES_MAX, AUDIT_PREFIX_PARTS_MAX } from "./limits.ts";

export interface AdminType {
  /** As TypeScript source. */
  readonly type: string;
  /**
   * Absent: the value is unchanged.
   * @param path names the field in errors
   * @throws KvorumError invalid_argument
   */
  readonly decode?: (wire: never, path: string) => unknown;
  /** Absent: the value is unchanged. Not called for null, which is sent as an absent field. */
  readonly encode?: (value: never) => unknown;
}

const STATE_TABLES = {
  records: true,
  databases: true,
  queue: true,
  timers: true,
  dedup: true,
  meta: true,
} as const satisfies Record<StateTable, true>;

/** Each type, and where it applies: a field is `Message.field`, and a message name alone replaces that message everywhere. */
const ROWS: readonly (readonly [AdminType, paths: string])[] = [
  [
    { type: "DatacenterId", decode: parseDatacenterId },
    `NodeStatus.datacenter MemberRegion.datacenter SentMessages.to Configuration.voters Configuration.outgoing
     Configuration.learners LinkMeasurement.from LinkMeasurement.to LinkCounters.from Figures.datacenter Audit.datacenter
     TraceEntriesResponse.datacenter ChangeConfigurationRequest.voters ChangeConfigurationRequest.learners
     TransferLeadershipRequest.to BeginEpochRequest.voters FenceRequest.claimant AddMemberRequest.datacenter
     RemoveMemberRequest.datacenter EndedEpoch.voters StatePosition.datacenter InspectQueueResponse.datacenter PeerConflict.datacenter`,
  ],
  [
    { type: "DatacenterId | null", decode: (name: string) => (name === "" ? null : parseDatacenterId(name)) },
    "NodeStatus.leader NodeStatus.shipSource",
  ],
  [
    { type: "Region", decode: parseRegion },
    `NodeStatus.region NodeStatus.primaryRegion MemberRegion.region RpoExposure.region Figures.region Audit.region
     StaleReadFigures.clientRegion AuditGroup.clientRegion TraceEntriesResponse.region AddMemberRequest.region`,
  ],
  [
    atMost(EPOCH_MAX, "Epoch"),
    `LineageStep.epoch ControlResponse.epoch EndedEpoch.epoch Branch.epoch ReadEpochTailRequest.epoch StatePosition.epoch
     AuditExample.readEpoch AuditOpenRead.readEpoch`,
  ],
  [
    atMost(LOG_INDEX_MAX, "LogIndex"),
    `LineageStep.startIndex ControlResponse.index Branch.forkIndex Branch.firstIndex Branch.lastIndex Branch.commitIndex
     ReadEpochTailRequest.forkIndex StatePosition.index AuditExample.readIndex AuditOpenRead.readIndex`,
  ],
  [atMost(LOG_INDEX_MAX), "ArchivePosition.index"],
  [atMost(AUDIT_PREFIX_PARTS_MAX), "StartAuditRequest.prefixParts"],
  [atMost(AUDIT_EXAMPLES_MAX), "StartAuditRequest.examplesMax"],
  [{ type: "Term", decode: createTerm }, "StatePosition.term"],
  [
    { type: "WallMs" },
    `Branch.quarantinedAtMs BranchCommand.leaderTimeMs StatePosition.leaderTimeMs Audit.startedAtMs AuditExample.readAtMs
     AuditExample.committedAtMs AuditOpenRead.readAtMs AuditMissedVersion.committedAtMs`,
  ],
  [{ type: "InstantMs" }, "AuditOpenRead.knownUntilMs AuditTold.atMs"],
  [
    { type: "Versionstamp", decode: versionstampFromBytes },
    `CommitRecord.versionstamp BranchCommand.versionstamp PendingMessage.versionstamp AuditExample.versionstamp
     AuditMissedVersion.versionstamp AuditTold.versionstamp ReplacedKey.versionstamp`,
  ],
  [
    {
      type: "ClientId | null",
      decode: (bytes: Uint8Array) => (bytes.length === 0 ? null : parseClientId(bytesToHex(bytes))),
      encode: hexToBytes,
    },
    "CommitRecord.clientId AuditExample.clientId AuditExample.writer AuditMissedVersion.writer",
  ],
  [{ type: "string | null", decode: (text: string) => text || null }, "ApplyBranchProgress.refusal"],
  [
    { type: "Readonly<Record<string, unknown>>", decode: (json: string) => JSON.parse(json), encode: JSON.stringify },
    "NodeEvent.details",
  ],
  [oneOf(["leader", "follower", "candidate", "pre_candidate", "learner"]), "NodeStatus.role"],
  [oneOf(["ahead", "forked", "duplicate"]), "PeerConflict.kind"],
  [oneOf(Object.keys(STATE_TABLES)), "StateRow.table"],
  [oneOf(["none", "running", "stopped"]), "Audit.status"],
  [oneOf(["sdk", "grpc", "kv-connect", "peer"]), "AuditGroup.source"],
  [oneOf(["read", "watch"], "read"), "AuditGroup.readKind"],
  [oneOf(["acknowledged", "saw"]), "AuditTold.kind"],
  [oneOf(["stale", "read_your_writes", "monotonic_reads"]), "AuditExample.kind"],
  [{ type: "string", decode: ({ hdr }: { hdr: string }) => hdr, encode: (hdr: string) => ({ hdr }) }, "Histogram"],
  [{ type: "WanChange", decode: withoutNulls }, "ConfigureWanRequest"],
  [
    {
      type: "LinkChange",
      decode: ({ to, heal, from, ...same }: { from: string; to: string; heal: boolean }) => ({
        from,
        to: to || null,
        ...withoutNulls({ ...same, heal: heal || null }),
      }),
    },
    "LinkChange",
  ],
];

export const ADMIN_TYPES: ReadonlyMap<string, AdminType> = new Map(
  ROWS.flatMap(([type, paths]) => paths.split(/\s+/).map((path) => [path, type] as const)),
);

const REQUIRED_FIELDS = new Set([
  "NodeStatus.configuration",
  "NodeRuntime.links",
  "JournalPage.next",
  "Observation.status",
  "Observation.journal",
  "AuditGroupFigures.group",
  "AuditExample.group",
]);

export function findAdminType(fieldOrMessage: protobuf.ReflectionObject): AdminType | undefined {
  return ADMIN_TYPES.get(pathOf(fieldOrMessage));
}

/** Whether a field of a message type is never null. If it is absent, as in an older release, it is decoded as an empty message. */
export function isRequired(field: protobuf.Field): boolean {
  return field.type === "Histogram" || REQUIRED_FIELDS.has(pathOf(field));
}

export function pathOf({ fullName }: protobuf.ReflectionObject): string {
  return fullName.replace(".kvorum.v1.", "");
}

/** Whether this version knows the table. */
export function isStateTable(name: string): name is StateTable {
  return Object.hasOwn(STATE_TABLES, name);
}

function atMost(max: number, type = "number"): AdminType {
  const decode = (found: number, path: string): number => {
    if (found > max) {
      throw new KvorumError("invalid_argument", `${path}: expected at most ${max}, found ${found}`);
    }
    return found;
  };
  return { type, decode };
}

/** @param absent the value of an empty field, which an older release sends */
function oneOf(values: readonly string[], absent = ""): AdminType {
  const decode = (found: string, path: string): string => {
    if (!values.includes(found || absent)) {
      const expected = `expected one of ${values.join(", ")}, found ${JSON.stringify(found)}`;
      throw new KvorumError("invalid_argument", `${path}: ${expected}; the node may run a later release`);
    }
    return found || absent;
  };
  return { type: values.map((value) => `"${value}"`).join(" | "), decode };
}

function withoutNulls(message: object): object {
  return Object.fromEntries(Object.entries(message).filter(([, value]) => value !== null));
}
