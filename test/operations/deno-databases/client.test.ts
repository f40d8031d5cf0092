// The KV Connect client against a source that misbehaves. Its pauses are recorded, not waited for.
import { parseSource, RemoteDatabase } from "@kvorum/backup/remote";
import { prefixRange } from "@kvorum/keyspace";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { HAS_ENGINE, HostedDatabase, NO_ENGINE, SOURCE_TOKEN, send } from "../../support/hosted-database.ts";
import { Project } from "./project.ts";

let project: Project;
let hosted: HostedDatabase;
let pausesMs: number[];

async function host(file: string): Promise<HostedDatabase> {
  const started = await HostedDatabase.start(project.pathOf(file));
  onTestFinished(() => started[Symbol.asyncDispose]());
  return started;
}

beforeEach(async ({ skip }) => {
  skip(!HAS_ENGINE, NO_ENGINE);
  project = new Project();
  await project.inDeno("source.db", "for (const i of [1, 2, 3]) await kv.set([i], i)");
  hosted = await host("source.db");
  pausesMs = [];
});

async function countRecords(timeoutMs = 30_000, url = hosted.url): Promise<number> {
  const remote = await RemoteDatabase.connect({
    source: parseSource(url, SOURCE_TOKEN),
    timeoutMs,
    signal: new AbortController().signal,
    onRetry: () => {},
    pause: async (durationMs) => void pausesMs.push(durationMs),
  });
  return (await Array.fromAsync(remote.pages(prefixRange(new Uint8Array())))).flat().length;
}

/** Answers the first `count` requests whose path has this ending. */
function answerFirst(count: number, ending: string, answer: (...args: Parameters<typeof hosted.intercept>) => unknown) {
  let left = count;
  hosted.intercept = (request, response) => {
    const isMeant = request.url?.endsWith(ending) === true && left-- > 0;
    if (isMeant) {
      answer(request, response);
    }
    return isMeant;
  };
}

test("it asks for fewer records until a page arrives, and then for more again", async () => {
  await project.inDeno(
    "source.db",
    "const a = kv.atomic(); for (let i = 4; i <= 1000; i++) a.set([i], i); await a.commit()",
  );
  const limits: number[] = [];
  hosted.onRead = (read, limit) => (limits.push(limit) && limit > 100 && read < 10 ? "cut body" : undefined);
  expect(await countRecords()).toBe(1_000);
  expect(limits.slice(0, 4)).toEqual([500, 250, 125, 63]);
  expect(limits.at(-1)).toBeGreaterThan(100);
});

test("it ends on a link that carries one record at a time, and keeps full pages on a healthy one", async () => {
  const limits = new Set<number>();
  hosted.onRead = (_, limit) => void limits.add(limit);
  expect([await countRecords(), limits]).toEqual([3, new Set([500])]);
  hosted.onRead = (_, limit) => (limit > 1 ? "cut body" : undefined);
  expect(await countRecords()).toBe(3);
});

test("it reads from a server that speaks only version 1", async () => {
  hosted.version = 1;
  expect([await countRecords(), pausesMs]).toEqual([3, []]);
});

test.for([301, 302, 303, 307, 308])(
  "it follows a %i within the origin, and resolves the endpoint there",
  async (status) => {
    answerFirst(1, "/old", (_, response) =>
      response.writeHead(status, { location: new URL(hosted.url).pathname }).end(),
    );
    hosted.metadata = { endpoints: [{ url: "../../../data", consistency: "strong" }] };
    expect(await countRecords(30_000, `${hosted.origin}/a/b/c/d/e/old`)).toBe(3);
  },
);

test("it stops at a loop of redirects", async () => {
  answerFirst(100, "/connect", (_, response) => response.writeHead(307, { location: hosted.url }).end());
  await expect(countRecords()).rejects.toThrow("redirects more than 10 times");
});

test.for([400, 401, 402, 403, 404, 409, 429])("it shows the whole message of a %i, in both steps", async (status) => {
  const message = `The read quota of this month is used up. ${"See your plan. ".repeat(10)}Or wait.`;
  for (const path of ["/connect", "/snapshot_read"]) {
    answerFirst(100, path, (_, response) => send(response, status, message));
    await expect(countRecords()).rejects.toThrow(`HTTP ${status}, ${message}`);
  }
  await expect(countRecords()).rejects.toMatchObject({ remedy: expect.not.stringContaining("token") });
});

test("it backs off, and gives up on a source that stays down", async () => {
  hosted.onRead = () => "503";
  await expect(countRecords()).rejects.toMatchObject({
    code: "unreachable",
    message: expect.stringMatching(/10 times.*HTTP 503/),
  });
  expect(pausesMs).toEqual([250, 500, 1_000, 2_000, 4_000, 8_000, 10_000, 10_000, 10_000]);
});

test("it waits as long as Retry-After says, also in the metadata exchange", async () => {
  answerFirst(2, "/connect", (_, response) => response.writeHead(429, { "retry-after": "7" }).end());
  expect([await countRecords(), pausesMs]).toEqual([3, [7_000, 7_000]]);
});

test("it retries a connection that is cut at the first request, and one that stalls", async () => {
  answerFirst(1, "/connect", (request) => request.socket.destroy());
  expect(await countRecords()).toBe(3);
  answerFirst(1, "/snapshot_read", (_, response) => response.writeHead(200).write("."));
  expect(await countRecords(1_000)).toBe(3);
});

test("it does not retry a server that speaks no TLS", async () => {
  const failure = countRecords(30_000, hosted.url.replace("http:", "https:"));
  await expect(failure).rejects.toThrow("cannot be reached");
  expect(pausesMs).toEqual([]);
});

test.for([
  ["an empty body", []],
  ["text", [...Buffer.from("<html>")]],
  [
    "a record outside the range",
    [0x0a, 0x13, 0x0a, 0x11, 0x0a, 1, 0xff, 0x18, 3, 0x22, 10, ...Buffer.alloc(10), 0x20, 1],
  ],
] as const)("it does not take %s for a page, or for the end", async ([, bytes]) => {
  answerFirst(1, "/snapshot_read", (_, response) => send(response, 200, Buffer.from(bytes)));
  expect([await countRecords(), pausesMs]).toEqual([3, [250]]);
});

test("it refuses reads that are not strong", async () => {
  answerFirst(1, "/snapshot_read", (_, response) => send(response, 200, Buffer.from([0x0a, 0])));
  await expect(countRecords()).rejects.toThrow("serves only eventual reads");
});

test("it renews a data token at its expiry, and gives up if no new one is accepted", async () => {
  hosted.metadata = { expiresAt: new Date(0).toISOString() };
  expect(await countRecords()).toBe(3);
  expect(hosted.requests.filter(({ path }) => path.endsWith("/connect"))).toHaveLength(1 + hosted.reads);
  hosted.onRead = () => "token expired";
  await expect(countRecords()).rejects.toMatchObject({ code: "permission_denied" });
});

test.for([400, 401, 404])("it renews its data token after a %i, and stops at a second one", async (status) => {
  const countExchanges = (): number => hosted.requests.filter(({ path }) => path.endsWith("/connect")).length;
  answerFirst(1, "/snapshot_read", (_, response) => send(response, status, "stale"));
  expect([await countRecords(), countExchanges(), pausesMs]).toEqual([3, 2, []]);
  answerFirst(2, "/snapshot_read", (_, response) => send(response, status, "over quota"));
  await expect(countRecords()).rejects.toThrow(`refuses a read: HTTP ${status}, over quota`);
});

test("it stops if the URL begins to lead to another database", async () => {
  hosted.onRead = () => {
    hosted.metadata = { databaseId: "another" };
    return "token expired";
  };
  await expect(countRecords()).rejects.toThrow("now leads to another database");
});

test("another server gets a data token, but neither a redirect nor an endpoint brings it the user's token", async () => {
  const other = await host("source.db");
  answerFirst(1, "/connect", (_, response) => response.writeHead(307, { location: other.url }).end());
  await expect(countRecords()).rejects.toThrow("where the token was not sent");
  const endpoints = [{ url: `${other.origin}/data`, consistency: "strong" }];
  hosted.metadata = { endpoints, token: SOURCE_TOKEN };
  await expect(countRecords()).rejects.toThrow("which is another server");
  expect(other.requests).toEqual([]);
  hosted.metadata = { endpoints };
  expect(await countRecords()).toBe(3);
  expect(new Set(other.requests.map(({ authorization }) => authorization))).toEqual(new Set(["Bearer data-token-0"]));
});

test.for(["/connect", "/snapshot_read"])("an error of %s that repeats its token is quoted without it", async (path) => {
  answerFirst(2, path, ({ headers }, response) => send(response, 400, `bad header ${headers.authorization}`));
  await expect(countRecords()).rejects.toThrow("HTTP 400, bad header Bearer ***");
});
