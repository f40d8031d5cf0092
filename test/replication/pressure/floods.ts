// Overloads a node through each of its APIs. Every flood is a fixed number of concurrent operations.
import { once } from "node:events";
import { type ClientHttp2Session, connect, type OutgoingHttpHeaders } from "node:http2";
import { KvorumError, times } from "@kvorum/base";
import { encodeKey } from "@kvorum/keyspace";
import { encodeOperations } from "@kvorum/protocol";
import { type Kv, openKv } from "@kvorum/sdk";
import type { NodeProcess } from "../../support/node-process.ts";

/** Resolves with each operation's outcome. Its connections stay open until `open` is disposed of. */
export type Flood = (node: NodeProcess, open: DisposableStack) => Promise<readonly string[]>;

const LARGE = new Uint8Array(60_000);
/** Values in a list: an answer of 3 MB. */
const LISTED = 50;
const LISTS = 300;
const RANGE = { start: encodeKey(["listed", 0]), end: encodeKey(["listed", LISTED]), limit: LISTED, reverse: false };
const GRPC = { "content-type": "application/grpc", te: "trailers" };

export const FLOODS = {
  "sdk-small": (node, open) => bySdk(node, open, { clients: 32, each: 2_000 }, (kv, i) => kv.set(["small", i], i)),
  "sdk-large": (node, open) => bySdk(node, open, { clients: 48, each: 100 }, (kv, i) => kv.set(["large", i], LARGE)),
  "sdk-lists": (node, open) =>
    bySdk(node, open, { clients: 1, each: LISTS }, (kv) => Array.fromAsync(kv.list({ prefix: ["listed"] }), () => 1)),
  "grpc-small": (node, open) => byGrpc(node, open, { count: 2_000, data: Uint8Array.of(1), timeoutMs: 60_000 }),
  "grpc-large": (node, open) => byGrpc(node, open, { count: 5_000, data: LARGE, timeoutMs: 5_000 }),
  "connect-large": async (node, open) => {
    const body = field(
      2,
      field(1, encodeKey(["large"])),
      field(2, field(1, LARGE), numberField(2, 3)),
      numberField(3, 1),
    );
    const headers = await connectHeaders(node, "atomic_write");
    const sessions = times(8, () => dial(`127.0.0.1:${node.settings.httpPort}`, open));
    return await Promise.all(sessions.flatMap((session) => times(800, () => post(session, headers, body))));
  },
  "session-unread": (node, open) => {
    const operation = { kind: "read", ranges: [RANGE], consistency: { level: "strong" }, timeoutMs: 5_000 } as const;
    const packed = encodeOperations(Array.from({ length: LISTS }, (_, requestId) => ({ requestId, operation })));
    return leaveUnread(dial(node.address, open), { ...GRPC, ":path": "/kvorum.v1.Kv/Session" }, [
      grpcMessage(field(1, packed)),
    ]);
  },
  "grpc-unread": (node, open) => {
    const body = grpcMessage(field(2, field(1, field(1, RANGE.start)), field(2, field(1, RANGE.end))));
    return leaveUnread(
      dial(node.address, open),
      { ...GRPC, ":path": "/kvorum.v1.Kv/SnapshotRead" },
      times(LISTS, () => body),
    );
  },
  "connect-unread": async (node, open) => {
    const body = field(1, field(1, RANGE.start), field(2, RANGE.end), numberField(3, LISTED));
    const headers = await connectHeaders(node, "snapshot_read");
    return await leaveUnread(
      dial(`127.0.0.1:${node.settings.httpPort}`, open),
      headers,
      times(LISTS, () => body),
    );
  },
} as const satisfies Record<string, Flood>;

/** Writes what the floods of lists read. */
export async function writeListed(kv: Kv): Promise<void> {
  await Promise.all(Array.from({ length: LISTED }, (_, i) => kv.set(["listed", i], LARGE)));
}

async function bySdk(
  node: NodeProcess,
  open: DisposableStack,
  { clients, each }: { readonly clients: number; readonly each: number },
  operate: (kv: Kv, i: number) => Promise<unknown>,
): Promise<readonly string[]> {
  const kvs = await Promise.all(times(clients, async () => open.use(await openKv(node.address))));
  const operations = kvs.flatMap((kv) => Array.from({ length: each }, (_, i) => operate(kv, i)));
  return (await Promise.allSettled(operations)).map((end) =>
    end.status === "fulfilled" ? "ok" : KvorumError.from(end.reason).code,
  );
}

function byGrpc(
  node: NodeProcess,
  open: DisposableStack,
  { count, data, timeoutMs }: { readonly count: number; readonly data: Uint8Array; readonly timeoutMs: number },
): Promise<readonly string[]> {
  const value = field(2, numberField(1, 3), field(2, data));
  const body = grpcMessage(
    field(2, field(1, field(1, field(1, encodeKey(["unary"]))), value)),
    numberField(4, timeoutMs),
  );
  const session = dial(node.address, open);
  return Promise.all(times(count, () => post(session, { ...GRPC, ":path": "/kvorum.v1.Kv/AtomicWrite" }, body)));
}

function dial(address: string, open: DisposableStack): ClientHttp2Session {
  return open.adopt(connect(`http://${address}`, { maxSessionMemory: 4_096 }), (session) => session.destroy());
}

function post(session: ClientHttp2Session, headers: OutgoingHttpHeaders, body: Uint8Array): Promise<string> {
  const stream = session.request({ ":method": "POST", ...headers });
  let status = "cut off";
  const hear = (printed: OutgoingHttpHeaders): void => {
    status = "grpc-status" in printed ? `gRPC ${printed["grpc-status"]}` : `HTTP ${printed[":status"]}`;
  };
  stream
    .on("response", hear)
    .on("trailers", hear)
    .on("error", () => undefined)
    .resume()
    .end(body);
  return new Promise((resolve) => stream.on("close", () => resolve(status)));
}

/** Resolves when the first answer begins. */
async function leaveUnread(
  session: ClientHttp2Session,
  headers: OutgoingHttpHeaders,
  bodies: readonly Uint8Array[],
): Promise<readonly string[]> {
  const streams = bodies.map((body) =>
    session
      .request({ ":method": "POST", ...headers })
      .on("error", () => undefined)
      .end(body),
  );
  await Promise.any(streams.map((stream) => once(stream, "response")));
  return times(LISTS, () => "unread");
}

async function connectHeaders(node: NodeProcess, call: string): Promise<OutgoingHttpHeaders> {
  const url = `http://127.0.0.1:${node.settings.httpPort}/`;
  const answer = await fetch(url, {
    method: "POST",
    headers: { authorization: "Bearer any" },
    body: '{"supportedVersions":[2]}',
  });
  const { token, databaseId, endpoints } = (await answer.json()) as {
    token: string;
    databaseId: string;
    endpoints: [eventual: unknown, strong: { url: string }];
  };
  return {
    ":path": `${new URL(endpoints[1].url, url).pathname}/${call}`,
    authorization: `Bearer ${token}`,
    "x-denokv-version": "2",
    "x-denokv-database-id": databaseId,
  };
}

/** A field of protobuf that holds bytes or a message. */
function field(number: number, ...parts: readonly Uint8Array[]): Uint8Array {
  const content = Buffer.concat(parts);
  return Buffer.concat([Uint8Array.of(number * 8 + 2, ...varint(content.length)), content]);
}

function numberField(number: number, value: number): Uint8Array {
  return Uint8Array.of(number * 8, ...varint(value));
}

function varint(value: number): readonly number[] {
  return value < 128 ? [value] : [128 + (value % 128), ...varint(value >> 7)];
}

function grpcMessage(...fields: readonly Uint8Array[]): Uint8Array {
  const message = Buffer.concat(fields);
  const head = Buffer.alloc(5);
  head.writeUInt32BE(message.length, 1);
  return Buffer.concat([head, message]);
}
