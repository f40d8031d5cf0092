// The data-path messages: proto/kvconnect/datapath.proto, loaded at run time.
import { fileURLToPath } from "node:url";
import protobuf from "protobufjs";
import type { AtomicWrite, SnapshotRead, Watch } from "./gen/datapath.ts";
import { requireWireFormat } from "./wire-format.ts";

const PROTO_FILE = fileURLToPath(new URL("../../../../proto/kvconnect/datapath.proto", import.meta.url));
const PACKAGE = "com.deno.kv.datapath";

interface Requests {
  readonly SnapshotRead: SnapshotRead;
  readonly AtomicWrite: AtomicWrite;
  readonly Watch: Watch;
}

const MESSAGES = [
  "SnapshotRead",
  "AtomicWrite",
  "Watch",
  "SnapshotReadOutput",
  "AtomicWriteOutput",
  "WatchOutput",
] as const;
type MessageName = (typeof MESSAGES)[number];

let loaded: Readonly<Record<MessageName, protobuf.Type>> | undefined;

/** Parsed and looked up on first use, since a lookup costs more than the encoding or decoding. */
function typeOf(name: MessageName): protobuf.Type {
  loaded ??= load();
  return loaded[name];
}

function load(): Readonly<Record<MessageName, protobuf.Type>> {
  const root = protobuf.loadSync(PROTO_FILE);
  root.resolveAll();
  const types = MESSAGES.map((name) => [name, root.lookupType(`${PACKAGE}.${name}`)]);
  return Object.fromEntries(types) as Record<MessageName, protobuf.Type>;
}

/**
 * Decodes a request, with defaults for absent fields. Its byte fields are views into `bytes`.
 * @throws KvorumError invalid_argument — "Request protobuf is invalid: …"
 */
export function decodeRequest<Name extends keyof Requests>(name: Name, bytes: Uint8Array): Requests[Name] {
  const type = typeOf(name);
  requireWireFormat(bytes, type);
  // Enums stay numeric, so that values missing from the schema can be detected. An int64 is a decimal string.
  return type.toObject(type.decode(bytes), { defaults: true, arrays: true, longs: String }) as Requests[Name];
}

/** Omitted fields have their default value, which takes no bytes. */
export function encodeAnswer(
  name: "SnapshotReadOutput" | "AtomicWriteOutput" | "WatchOutput",
  fields: object,
): Uint8Array {
  const type = typeOf(name);
  return type.encode(fields as protobuf.Message).finish();
}

/** Another server's response to a read. Its byte fields are views into the response. */
export interface ReadAnswer {
  readonly ranges: readonly { readonly values: readonly ReadEntry[] }[];
  readonly readDisabled: boolean;
  readonly readIsStronglyConsistent: boolean;
  readonly status: number;
}

export interface ReadEntry {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly encoding: number;
  readonly versionstamp: Uint8Array;
}

/** A read of one range, for importing from another server. */
export function encodeReadRequest(range: Omit<SnapshotRead["ranges"][number], "reverse">): Uint8Array {
  return typeOf("SnapshotRead")
    .encode({ ranges: [range] })
    .finish();
}

/** Undefined if the bytes are not such a message. */
export function findReadAnswer(bytes: Uint8Array): ReadAnswer | undefined {
  const type = typeOf("SnapshotReadOutput");
  try {
    return type.toObject(type.decode(bytes), { defaults: true, arrays: true }) as ReadAnswer;
  } catch {
    return undefined;
  }
}
