// A gRPC client that knows only proto/: plain grpc-js and proto-loader, nothing of kvorum.
import { EventEmitter, on, once } from "node:events";
import { fileURLToPath } from "node:url";
import { type Client, credentials, loadPackageDefinition, Metadata, type ServiceError } from "@grpc/grpc-js";
import { loadSync } from "@grpc/proto-loader";
import { parseDatacenterId, parseRegion } from "@kvorum/base";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { createFakeServices, NO_WAN } from "../testing/fake-services.ts";
import { type GrpcServer, startGrpcServer } from "./grpc-server.ts";

const PROTO_DIRECTORY = fileURLToPath(new URL("../../../../../proto/", import.meta.url));
const HEALTH_DIRECTORY = fileURLToPath(
  new URL("../../../../../node_modules/grpc-health-check/proto/", import.meta.url),
);
const REFLECTION_DIRECTORY = fileURLToPath(
  new URL("../../../../../node_modules/@grpc/reflection/build/proto/", import.meta.url),
);

let server: GrpcServer;
let isReady = true;
/** Emits `submit` with the operation and its context. */
const gatewayEvents = new EventEmitter();

beforeAll(async () => {
  const identity = { cluster: "test", datacenter: parseDatacenterId("dc-a"), region: parseRegion("here") };
  const { gateway } = createFakeServices();
  const submit: typeof gateway.submit = (operation, context, onOutcome) => {
    gatewayEvents.emit("submit", operation, context);
    gateway.submit(operation, context, onOutcome);
  };
  server = await startGrpcServer({
    host: "127.0.0.1",
    port: 0,
    identity,
    services: createFakeServices({ gateway: { submit }, isReady: () => isReady }),
    emulatedWan: NO_WAN,
  });
});

afterAll(() => server.stop(0));

/** Loads a service by its full name and dials it. */
// biome-ignore lint/suspicious/noExplicitAny: a foreign client is untyped; what it gets is checked by the assertions
function dial(file: string, directory: string, service: string): any {
  // biome-ignore lint/suspicious/noExplicitAny: see above
  let found: any = loadPackageDefinition(loadSync(file, { includeDirs: [directory], longs: String, enums: String }));
  for (const part of service.split(".")) {
    found = found[part];
  }
  return new found(`127.0.0.1:${server.port}`, credentials.createInsecure());
}

function call(client: Client, method: string, request: unknown): Promise<unknown> {
  return new Promise((resolve, reject) => {
    Reflect.apply(Reflect.get(client, method), client, [
      request,
      (error: ServiceError | null, response: unknown) => (error === null ? resolve(response) : reject(error)),
    ]);
  });
}

function deliveriesOf(response: unknown): readonly { readonly id: unknown; readonly payload: Buffer }[] {
  return (response as { readonly deliveries: readonly { readonly id: unknown; readonly payload: Buffer }[] })
    .deliveries;
}

test("foreign client: unary Kv accepts typed keys and returns what was written", async () => {
  const kv = dial("kvorum/v1/kv.proto", PROTO_DIRECTORY, "kvorum.v1.Kv");
  const key = {
    parts: {
      parts: [
        { string: "user" },
        { bigint: "-12345678901234567890" },
        { number: 1.5 },
        { boolean: true },
        { bytes: Buffer.from([0, 255]) },
      ],
    },
  };
  const value = { encoding: "VALUE_ENCODING_BYTES", data: Buffer.from("Ada") };
  const written = await call(kv, "AtomicWrite", { checks: [{ key }], mutations: [{ set: { key, value } }] });
  expect(written).toMatchObject({ ok: true, datacentersDurable: 1, versionstamp: expect.any(Buffer) });
  expect(await call(kv, "AtomicWrite", { checks: [{ key }], mutations: [] })).toMatchObject({ failedChecks: [0] });
  const range = { start: { encoded: Buffer.from([0x00]) }, end: { encoded: Buffer.from([0xff]) } };
  const read = await call(kv, "SnapshotRead", {
    keys: [key, { encoded: Buffer.from([1, 65, 0]) }],
    ranges: [range],
    consistency: "CONSISTENCY_EVENTUAL",
  });
  const entry = { value, keyParts: key.parts };
  expect(read).toMatchObject({
    keys: [{ entry }, {}],
    ranges: [{ entries: [entry] }],
    provenance: { datacenter: "us-east4-a" },
  });
  kv.close();
});

const keyOf = (...parts: readonly string[]): unknown => ({ parts: { parts: parts.map((string) => ({ string })) } });
const u64 = (value: bigint): unknown => {
  const data = Buffer.alloc(8);
  data.writeBigUInt64LE(value);
  return { encoding: "VALUE_ENCODING_LE64", data };
};

test("foreign client: sum, min and max of counters, in a separate database that is listed and dropped", async () => {
  const kv = dial("kvorum/v1/kv.proto", PROTO_DIRECTORY, "kvorum.v1.Kv");
  const database = "counters";
  const write = (mutation: unknown): Promise<unknown> => call(kv, "AtomicWrite", { database, mutations: [mutation] });
  const key = keyOf("visits");
  await write({ sum: { key, operand: u64(5n) } });
  await write({ sum: { key, operand: u64(4n) } });
  await write({ min: { key, operand: u64(8n) } });
  await write({ max: { key, operand: u64(3n) } });
  expect(await call(kv, "SnapshotRead", { database, keys: [key] })).toMatchObject({
    keys: [{ entry: { value: u64(8n) } }],
  });
  expect(await call(kv, "SnapshotRead", { keys: [key] })).toMatchObject({ keys: [{}] });
  const listed = await call(kv, "ListDatabases", {});
  expect(listed).toMatchObject({ databases: expect.arrayContaining([{ name: database, records: "1", bytes: "16" }]) });
  await call(kv, "DropDatabase", { database });
  expect(await call(kv, "SnapshotRead", { database, keys: [key] })).toMatchObject({ keys: [{}] });
  kv.close();
});

test("foreign client: a drop that names no database is rejected, since it would empty the default one", async () => {
  const kv = dial("kvorum/v1/kv.proto", PROTO_DIRECTORY, "kvorum.v1.Kv");
  await expect(call(kv, "DropDatabase", {})).rejects.toMatchObject({
    code: 3,
    details: expect.stringMatching(/^database: /),
  });
  kv.close();
});

test("foreign client: a message is taken, kept alive, failed, redelivered under another id and finished", async () => {
  const kv = dial("kvorum/v1/kv.proto", PROTO_DIRECTORY, "kvorum.v1.Kv");
  const payload = Buffer.from([255, 15, 34, 2, 104, 105]); // "hi" in V8's serialization format
  const taken = call(kv, "TakeMessages", {});
  await call(kv, "AtomicWrite", { enqueues: [{ payload }] });
  const [first] = deliveriesOf(await taken);
  expect(first).toMatchObject({ payload, id: { position: 0, delivery: 1 } });
  await call(kv, "KeepMessages", { deliveries: [first?.id] });
  await call(kv, "FinishMessages", { failed: [first?.id] });
  const [second] = deliveriesOf(await call(kv, "TakeMessages", { messagesMax: 10 }));
  expect(second).toMatchObject({ payload, id: { delivery: 2 } });
  await call(kv, "FinishMessages", { done: [second?.id] });
  kv.close();
});

test("foreign client: a unary call has a session's context, waits no longer than its deadline, and can be cancelled", async () => {
  const kv = dial("kvorum/v1/kv.proto", PROTO_DIRECTORY, "kvorum.v1.Kv");
  const metadata = new Metadata();
  metadata.set("kvorum-client-history", "00000000000a");
  const submitted = once(gatewayEvents, "submit");
  const request = { database: "cancelled", timeoutMs: 3_600_000 };
  const take = kv.TakeMessages(request, metadata, { deadline: Date.now() + 60_000 }, () => undefined);
  const [operation, context] = await submitted;
  expect(operation.timeoutMs).toBeLessThanOrEqual(60_000);
  expect([context.history, context.isConnected()]).toEqual(["00000000000a", true]);
  take.cancel();
  await vi.waitUntil(() => !context.isConnected(), { timeout: 20_000 });
  kv.close();
});

test("foreign client: ranges without a limit fit gRPC's default message limit, and say whether to continue", async () => {
  const kv = dial("kvorum/v1/kv.proto", PROTO_DIRECTORY, "kvorum.v1.Kv");
  const database = "large";
  const value = { encoding: "VALUE_ENCODING_BYTES", data: Buffer.alloc(65_536) };
  const keys = Array.from({ length: 110 }, (_, i) => ({ encoded: Buffer.from([1, i + 1, 0]) }));
  for (let from = 0; from < keys.length; from += 10) {
    const mutations = keys.slice(from, from + 10).map((key) => ({ set: { key, value } }));
    await call(kv, "AtomicWrite", { database, mutations });
  }
  type Page = { readonly entries: readonly { readonly key: Buffer }[]; readonly more?: boolean };
  const read = async (starts: readonly Buffer[], limit = 0): Promise<readonly Page[]> => {
    const ranges = starts.map((encoded) => ({ start: { encoded }, end: { encoded: Buffer.of(0xff) }, limit }));
    return ((await call(kv, "SnapshotRead", { database, ranges })) as { readonly ranges: readonly Page[] }).ranges;
  };
  const listed: Buffer[] = [];
  for (let more = true; more;) {
    const [page] = await read([Buffer.concat([...listed.slice(-1), Buffer.of(0)])]);
    listed.push(...(page?.entries ?? []).map(({ key }) => key));
    more = page?.more === true;
  }
  expect(listed).toEqual(keys.map(({ encoded }) => encoded));
  const pages = await read(new Array(10).fill(Buffer.of(0)));
  expect(pages.map(({ entries, more }) => entries.length > 0 && more)).toEqual(new Array(10).fill(true));
  expect((await read([Buffer.of(0)], 60))[0]?.entries).toHaveLength(60);
  kv.close();
});

test("foreign client: watch sends the current state, then each change of a watched key, until it is cancelled", async () => {
  const kv = dial("kvorum/v1/kv.proto", PROTO_DIRECTORY, "kvorum.v1.Kv");
  const [watched, other] = [keyOf("watched"), keyOf("other")];
  const set = (key: unknown, text: string): Promise<unknown> =>
    call(kv, "AtomicWrite", {
      mutations: [{ set: { key, value: { encoding: "VALUE_ENCODING_BYTES", data: Buffer.from(text) } } }],
    });
  const stream = kv.Watch({ keys: [watched, keyOf("absent")] });
  const cancelled = new Promise((resolve) => stream.on("error", resolve));
  const messages = on(stream, "data");
  const next = async (): Promise<unknown> => (await messages.next()).value?.[0];
  expect(await next()).toMatchObject({ keys: [{}, {}], provenance: { datacenter: "us-east4-a" } });
  await set(watched, "one");
  expect(await next()).toMatchObject({ keys: [{ entry: { value: { data: Buffer.from("one") } } }, {}] });
  await set(other, "not watched");
  await call(kv, "AtomicWrite", { mutations: [{ delete: { key: watched } }] });
  const deleted = (await next()) as { readonly keys: readonly { readonly entry?: unknown }[] };
  expect(deleted.keys.map(({ entry }) => entry ?? null)).toEqual([null, null]);
  stream.cancel();
  expect(await cancelled).toMatchObject({ code: 1 });
  kv.close();
});

test("foreign client: a watch with too many keys or bounded consistency ends with a descriptive error", async () => {
  const kv = dial("kvorum/v1/kv.proto", PROTO_DIRECTORY, "kvorum.v1.Kv");
  for (const request of [
    { keys: Array.from({ length: 11 }, (_, i) => keyOf(`${i}`)) },
    { keys: [keyOf("a")], consistency: "CONSISTENCY_BOUNDED" },
    { keys: [{ encoded: Buffer.from([1, 65]) }] },
  ]) {
    const stream = kv.Watch(request);
    const failed = await new Promise((resolve) => stream.on("error", resolve).on("data", resolve));
    expect(failed).toMatchObject({ code: 3 });
  }
  kv.close();
});

test("foreign client: malformed input is rejected as a whole, with status, code and the invalid field", async () => {
  const kv = dial("kvorum/v1/kv.proto", PROTO_DIRECTORY, "kvorum.v1.Kv");
  const good = {
    set: { key: { parts: { parts: [{ string: "half" }] } }, value: { encoding: "VALUE_ENCODING_BYTES" } },
  };
  for (const [request, message] of [
    [{ mutations: [good, { set: { key: {}, value: {} } }] }, /^mutations\[1\]\.set\.value: /],
    [{ mutations: [good, {}] }, /^mutations\[1\]: expected a mutation such as set/],
    [{ mutations: [good], checks: [{ key: { encoded: Buffer.from([1, 65]) } }] }, /^checks\[0\]\.key: /],
    [
      { mutations: [good], checks: [{ key: good.set.key, versionstamp: Buffer.from([1]) }] },
      /^checks\[0\]\.versionstamp: /,
    ],
    [
      { mutations: [good], commitId: { clientId: Buffer.from([1]), sequence: 1 } },
      /client_id: expected 16 raw bytes, found 1$/,
    ],
    [{ mutations: [good], commitId: { clientId: Buffer.alloc(16), sequence: 1 } }, /finished_below 0$/],
    [{ mutations: [good], commitId: { clientId: Buffer.alloc(16), sequence: 0 } }, /^commit_id: /],
  ] as const) {
    const error = (await call(kv, "AtomicWrite", request).catch((thrown: unknown) => thrown)) as ServiceError;
    expect(error).toMatchObject({ code: 3, details: expect.stringMatching(message) });
    expect(error.metadata.get("kvorum-code")).toEqual(["invalid_argument"]);
  }
  expect(await call(kv, "SnapshotRead", { keys: [good.set.key] })).toMatchObject({ keys: [{}] });
  kv.close();
});

test("foreign client: the health of the server and of Kv follows the node's readiness, in checks and watches", async () => {
  const health = dial("health/v1/health.proto", HEALTH_DIRECTORY, "grpc.health.v1.Health");
  const check = (): Promise<unknown> =>
    Promise.all(["", "kvorum.v1.Kv", "kvorum.v1.Admin"].map((service) => call(health, "check", { service })));
  const [serving, notServing] = [{ status: "SERVING" }, { status: "NOT_SERVING" }];
  expect(await check()).toEqual([serving, serving, serving]);
  isReady = false;
  expect(await check()).toEqual([notServing, notServing, serving]);
  const watch = health.watch({ service: "kvorum.v1.Kv" }).on("error", () => undefined);
  expect(await once(watch, "data")).toEqual([notServing]);
  isReady = true;
  expect(await once(watch, "data")).toEqual([serving]);
  watch.cancel();
  health.close();
});

test("foreign client: reflection lists the services and returns their schema", async () => {
  const reflection = dial(
    "grpc/reflection/v1/reflection.proto",
    REFLECTION_DIRECTORY,
    "grpc.reflection.v1.ServerReflection",
  );
  const stream = reflection.ServerReflectionInfo();
  const answers: {
    listServicesResponse?: { service: { name: string }[] };
    fileDescriptorResponse?: { fileDescriptorProto: Buffer[] };
  }[] = [];
  const ended = new Promise((resolve, reject) => stream.on("end", resolve).on("error", reject));
  stream.on("data", (answer: (typeof answers)[number]) => answers.push(answer));
  stream.write({ listServices: "" });
  stream.write({ fileContainingSymbol: "kvorum.v1.Kv" });
  stream.end();
  await ended;
  const names = answers[0]?.listServicesResponse?.service.map(({ name }) => name);
  expect(names).toEqual(
    expect.arrayContaining(["kvorum.v1.Kv", "kvorum.v1.Admin", "kvorum.v1.Replication", "grpc.health.v1.Health"]),
  );
  const [schema] = answers[1]?.fileDescriptorResponse?.fileDescriptorProto ?? [];
  expect(schema?.includes("SnapshotRead")).toBe(true);
  reflection.close();
});
