// The gRPC services of proto/, loaded at run time. tools/generate-proto.ts generates their types from the same files.
import type * as grpc from "@grpc/grpc-js";
import { type MethodDefinition, makeClientConstructor } from "@grpc/grpc-js";
import { mustExist } from "@kvorum/base";
import protobuf from "protobufjs";
import { type FrameCodec, peerFrameCodec, sessionFrameCodec } from "./frame-codec.ts";
import type { Admin } from "./gen/admin.ts";
import type { Kv } from "./gen/kv.ts";
import type { Replication } from "./gen/replication.ts";
import type { Tokens } from "./gen/tokens.ts";
import { SERVICE_NAMES } from "./proto-files.ts";
import { readSchema } from "./proto-schemas.ts";

/** A message as its sender writes it: any field may be omitted. */
export type MessageInit<Message> = Message extends Uint8Array
  ? Uint8Array
  : Message extends object
    ? { readonly [Field in keyof Message]?: MessageInit<Message[Field]> }
    : Message;

/** What each kind of RPC looks like to its client and to its server. */
interface RpcShapes<Request, Response> {
  unary: {
    call: (
      request: MessageInit<Request>,
      ...rest: [...CallSettings, done: grpc.requestCallback<Response>]
    ) => grpc.ClientUnaryCall;
    handler: grpc.handleUnaryCall<Request, MessageInit<Response>>;
  };
  stream: {
    call: (request: MessageInit<Request>, ...rest: CallSettings) => grpc.ClientReadableStream<Response>;
    handler: grpc.handleServerStreamingCall<Request, MessageInit<Response>>;
  };
  duplex: {
    call: (...rest: CallSettings) => grpc.ClientDuplexStream<MessageInit<Request>, Response>;
    handler: grpc.handleBidiStreamingCall<Request, MessageInit<Response>>;
  };
}
type CallSettings = [] | [grpc.Metadata | grpc.CallOptions] | [grpc.Metadata, grpc.CallOptions];
type ShapeOf<Rpc> = Rpc extends { kind: infer Kind extends RpcKind; request: infer Request; response: infer Response }
  ? RpcShapes<Request, Response>[Kind]
  : never;

/** Not derived from RpcShapes: public declarations include this type, and must not refer to grpc-js. */
export type RpcKind = "unary" | "stream" | "duplex";
export type HandlersOf<Service> = grpc.UntypedServiceImplementation & {
  readonly [Name in keyof Service]: ShapeOf<Service[Name]>["handler"];
};

interface ClientConstructor<Service> {
  new (
    ...args: ConstructorParameters<typeof grpc.Client>
  ): grpc.Client & {
    readonly [Name in keyof Service & string as Name | Uncapitalize<Name>]: ShapeOf<Service[Name]>["call"];
  };
  readonly service: { readonly [Name in keyof Service]: MethodDefinition<unknown, unknown> };
}

/** Client constructors (each with its `service` definition). */
export interface ProtocolServices {
  readonly Kv: ClientConstructor<Kv>;
  readonly Replication: ClientConstructor<Replication>;
  readonly Admin: ClientConstructor<Admin>;
  readonly Tokens: ClientConstructor<Tokens>;
}

/**
 * The run-time representation of messages; must match tools/generate-proto.ts. uint64 fields are numbers: indexes stay
 * below 2^48 and sequences below 2^53, and external input is validated when converted to domain types.
 */
export const LOADER_OPTIONS: protobuf.IConversionOptions = { longs: Number, enums: String, defaults: true };

const FRAME_CODECS: Readonly<Record<string, FrameCodec<never, unknown>>> = {
  SessionFrame: sessionFrameCodec,
  PeerFrame: peerFrameCodec,
};

const loaded = new Map<keyof ProtocolServices, { readonly service: protobuf.Service; readonly client: unknown }>();

/** Loads a service when its property is first read. That takes milliseconds, and most programs need one service or none. */
export function loadServices(): ProtocolServices {
  const properties = SERVICE_NAMES.map((name) => [name, { enumerable: true, get: () => load(name).client }]);
  return Object.defineProperties({}, Object.fromEntries(properties)) as ProtocolServices;
}

export function findMethod(service: keyof ProtocolServices, name: string): protobuf.Method | undefined {
  return load(service).service.methods[name];
}

function load(name: keyof ProtocolServices) {
  const found = loaded.get(name);
  if (found !== undefined) {
    return found;
  }
  const service = protobuf.Root.fromJSON(readSchema(name)).lookupService(`kvorum.v1.${name}`);
  const methods = service.methodsArray.map((method) => [method.name, definitionOf(name, method)]);
  const result = { service, client: makeClientConstructor(Object.fromEntries(methods), name) };
  loaded.set(name, result);
  return result;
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
