// The gRPC services of proto/, loaded at run time. tools/generate-proto.mjs generates their types from the same files.
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type MethodDefinition, makeClientConstructor } from "@grpc/grpc-js";
import { mustExist } from "@kvorum/base";
import protobuf from "protobufjs";
import { type FrameCodec, peerFrameCodec, sessionFrameCodec } from "./frame-codec.ts";
import type { ProtoGrpcType as AdminProto } from "./gen/admin.ts";
import type { ProtoGrpcType as KvProto } from "./gen/kv.ts";
import type { ProtoGrpcType as ReplicationProto } from "./gen/replication.ts";
import type { ProtoGrpcType as TokensProto } from "./gen/tokens.ts";

/** Client constructors (each with its `service` definition). */
export interface ProtocolServices {
  readonly Kv: KvProto["kvorum"]["v1"]["Kv"];
  readonly Replication: ReplicationProto["kvorum"]["v1"]["Replication"];
  readonly Admin: AdminProto["kvorum"]["v1"]["Admin"];
  readonly Tokens: TokensProto["kvorum"]["v1"]["Tokens"];
}

const PROTO_DIRECTORY = fileURLToPath(new URL("../../../../proto/", import.meta.url));
/** Each file's name within proto/, and its path. */
export const PROTO_FILES = ["kv", "replication", "admin", "tokens"]
  .map((stem) => `kvorum/v1/${stem}.proto`)
  .map((name) => ({ name, path: join(PROTO_DIRECTORY, name) }));

/**
 * The run-time representation of messages; must match tools/generate-proto.mjs. uint64 fields are numbers: indexes stay
 * below 2^48 and sequences below 2^53, and external input is validated when converted to domain types.
 */
const LOADER_OPTIONS: protobuf.IConversionOptions = {
  longs: Number,
  enums: String,
  defaults: true,
  oneofs: true,
};

const FRAME_CODECS: Readonly<Record<string, FrameCodec<never, unknown>>> = {
  SessionFrame: sessionFrameCodec,
  PeerFrame: peerFrameCodec,
};

let loaded: ProtocolServices | undefined;

/**
 * Loads the services. The files are parsed at the first call (about 25 ms), so a program that never dials skips that.
 */
export function loadServices(): ProtocolServices {
  loaded ??= load();
  return loaded;
}

function load(): ProtocolServices {
  const root = new protobuf.Root();
  root.loadSync(PROTO_FILES.map(({ path }) => path)).resolveAll();
  const clientOf = (name: keyof ProtocolServices): unknown => {
    const { methodsArray } = root.lookupService(`kvorum.v1.${name}`);
    return makeClientConstructor(
      Object.fromEntries(methodsArray.map((method) => [method.name, definitionOf(name, method)])),
      name,
    );
  };
  const names = ["Kv", "Replication", "Admin", "Tokens"] as const;
  return Object.fromEntries(names.map((name) => [name, clientOf(name)])) as unknown as ProtocolServices;
}

function definitionOf(service: string, method: protobuf.Method): MethodDefinition<unknown, unknown> {
  const request = FRAME_CODECS[method.requestType] ?? codecOf(method.resolvedRequestType);
  const response = FRAME_CODECS[method.responseType] ?? codecOf(method.resolvedResponseType);
  return {
    path: `/kvorum.v1.${service}/${method.name}`,
    originalName: method.name.charAt(0).toLowerCase() + method.name.slice(1),
    requestStream: method.requestStream === true,
    responseStream: method.responseStream === true,
    requestSerialize: request.encode as (message: unknown) => Buffer,
    requestDeserialize: request.decode,
    responseSerialize: response.encode as (message: unknown) => Buffer,
    responseDeserialize: response.decode,
  };
}

function codecOf(resolved: protobuf.Type | null): FrameCodec<never, unknown> {
  const type = mustExist(resolved ?? undefined, "the type of a method's message");
  return {
    encode: (message) => type.encode(type.fromObject(message)).finish() as Buffer,
    decode: (bytes) => type.toObject(type.decode(bytes), LOADER_OPTIONS),
  };
}
