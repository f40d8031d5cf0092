// The replay of recorded requests: what it covers, what it says about the rest, and its verdicts on strong reads.
import type { Kv } from "@kvorum/sdk";
import { formatRaceReport } from "kvorum/testing";
import { expect, test } from "vitest";
import { type Application, type Routes, record, replay, search } from "../races/replayed-application.ts";

const get = async (kv: Kv, ...key: string[]) => (await kv.get<number>(key)).value;

async function vote(kv: Kv): Promise<void> {
  const votes = await get(kv, "votes");
  await kv.set(["votes"], (votes ?? 0) + 1);
}

async function rename(kv: Kv): Promise<void> {
  await kv.set(["name"], "Ada");
}

/** Behind a rate limiter that counts in memory. */
function limited(limit: number, refusal: unknown, application: Application): Application {
  return (...parts) => {
    let seen = 0;
    const routes = Object.entries(application(...parts));
    return Object.fromEntries(
      routes.map(([name, handle]) => [name, async (body) => (++seen > limit ? refusal : handle(body))]),
    );
  };
}

test("replay: a complete search says how many lines it searched, and ends with its verdict", async () => {
  const clean = await search((kv) => ({ name: () => rename(kv) }), ["name"]);
  expect(formatRaceReport(clean)).toMatch(/\nNo races in 1 pair .* Searched 1 of 1 line that writes\.\n$/);
  const racy = await search((kv) => ({ vote: () => vote(kv) }), ["vote", "vote"]);
  expect(formatRaceReport(racy)).toMatch(
    /\n1 race in .* To fix: test\/applications\/simulated\/replay\.test\.ts:\d+\.\n$/,
  );
  expect([clean.starts, racy.starts]).toEqual([1, 1]);
});

test.each([429, "slow down"])("replay: a used-up limiter that answers %j is reset by a restart", async (refusal) => {
  const names = ["a", "b", "c", "d", "e"];
  const routes = (kv: Kv): Routes =>
    Object.fromEntries(names.map((it) => [it, async () => void (await kv.set([it], 1))]));
  const report = await search(limited(30, refusal, routes), names);
  expect(report).toMatchObject({ findings: [], notChecked: [], pairs: 5, exhaustivePairs: 5 });
  expect(report.starts).toBeGreaterThan(1);
});

test.each([429, "slow down"])("replay: a pair that no restart lets past %j is not checked", async (refusal) => {
  const application = limited(10, refusal, (kv) => ({ vote: () => vote(kv) }));
  const report = await search(application, ["vote"]);
  expect(report).toMatchObject({ ok: false, findings: [], pairs: 0, writeLines: [{ isSearched: false }] });
  expect(report.notChecked[0]?.reason).toMatch(/^on the same data, POST \/vote .* a restart did not help$/);
});

test("replay: a line that only the recording reached is named", async () => {
  const application = (isKnown: boolean) => (kv: Kv) => ({
    name: async () => {
      await rename(kv);
      await (isKnown || vote(kv));
    },
  });
  const report = await replay(application(true), await record(application(false), ["name"]));
  expect(formatRaceReport(report)).toMatch(
    /Not checked: \S+ < \S+, which writes in POST \/name: .*\n\nIncomplete .* 1 of 2 lines/,
  );
  expect(report.ok).toBe(true);
});

test.each(["WS /chat", "background main.ts:9", "POST /upload"])(
  "replay: a helper that one route searched is not searched in %s",
  async (route) => {
    const application: Application = (kv) => ({ name: () => rename(kv) });
    const recording = await record(application, ["name"]);
    // Below two levels of helpers, the line and its caller are the same for every route.
    const writeLines = recording.writeLines.flatMap((line) => [line, { ...line, route }]);
    const text = formatRaceReport(await replay(application, { ...recording, writeLines }));
    expect(text).toContain(`, which writes in ${route}: no checked pair`);
    expect(text).toMatch(/\nIncomplete search.* 1 of 2 lines/);
  },
);

test("replay: a write after the response is searched if its request's replay makes it", async () => {
  const application: Application = (kv) => ({ name: () => rename(kv) });
  const recording = await record(application, ["name"]);
  const writeLines = recording.writeLines.map((line) => ({ ...line, route: "background main.ts:9" }));
  expect(formatRaceReport(await replay(application, { ...recording, writeLines }))).toMatch(
    /\nNo races .* 1 of 1 line/,
  );
});

test("replay: an id has no number of a placeholder, and a stored URL shows no password", async () => {
  const urls = [
    "postgres://app:db@horse@db/app",
    "redis://:cachehorse@cache",
    "jdbc:mysql://db?user=a&password=sqlhorse",
  ];
  const application: Application = (kv) => ({
    use: async () => {
      const { value } = await kv.get<{ uses: number }>(["keys", "keyhorse"]);
      await kv.set(["keys", "keyhorse"], { urls, uses: (value?.uses ?? 0) + 1 });
    },
  });
  const recorded = await record(application, ["use"]);
  const headers = [["authorization", `Basic ${btoa("ada:keyhorse")}`] as const];
  const recording = { ...recorded, requests: recorded.requests.map((request) => ({ ...request, headers })) };
  const id = "lost-update:POST /use:keys/<hidden>";
  const report = await replay(application, recording, { accept: [id] });
  expect(report).toMatchObject({ ok: true, findings: [{ ids: [id] }] });
  expect(JSON.stringify(report)).toMatch(/postgres:\/\/app:<hidden \d+>@db\/app/);
  expect(JSON.stringify(report)).not.toContain("horse");
});

test("replay: a write whose route is gone fails the search", async () => {
  const recording = await record((kv) => ({ name: () => rename(kv), vote: () => vote(kv) }), ["name", "vote"]);
  const report = await replay((kv) => ({ name: () => rename(kv) }), recording);
  expect(report).toMatchObject({ ok: false, pairs: 1, notChecked: [{ names: ["POST /vote"], isOutdated: true }] });
});

test("replay: each operation of one route is kept and paired", async () => {
  const others = ["a", "b", "c", "d", "e", "f", "g"].map((name) => `rpc ${name}`);
  const rpc: Application = (kv) => ({
    rpc: async (name) => void (await (name === "vote" ? vote(kv) : kv.set([name], 1))),
  });
  const { findings } = await search(rpc, [...others, "rpc vote", ...others]);
  expect(findings).toMatchObject([{ cause: "lost-update" }]);
});

test("replay: an unhandled rejection that only an interleaving causes is a race", async () => {
  const application: Application = (kv) => {
    const remove = async (): Promise<void> => {
      if ((await get(kv, "todo")) === null) {
        throw new Error("not found");
      }
    };
    return {
      add: async () => void (await kv.set(["todo"], 1)),
      drop: () => kv.delete(["todo"]),
      clear: async () => void ((await get(kv, "todo")) && remove()),
    };
  };
  const { findings } = await search(application, ["add", "clear", "drop"]);
  expect(findings).toMatchObject([{ kind: "race", observed: ['unhandled Error("not found") ends the process'] }]);
});

test("replay: behind a rate limiter, the shortest search checks the pair with a key of its own", async () => {
  const pages = [..."abcdefgh"];
  const application: Application = (kv) => {
    const limit = async () => void (await kv.atomic().sum(["limit"], 1n).commit());
    return { ...Object.fromEntries(pages.map((name) => [name, limit])), vote: () => limit().then(() => vote(kv)) };
  };
  const report = await replay(application, await record(application, [...pages, "vote"]), { timeMs: 0 });
  expect(report).toMatchObject({ pairs: 1, findings: [{ routes: ["POST /vote"] }] });
  expect(formatRaceReport(report)).toContain(", and 38 more: the time was used up");
  expect(formatRaceReport(report)).toMatch(
    /A larger --time would add .*44 pairs sharing only keys that most routes use/,
  );
});

const DECIDES = /^keep-strong: .* decides what is answered/;

test.each<[what: string, read: (kv: Kv) => Promise<unknown>, verdict: RegExp]>([
  ["is shown", async (kv) => `costs ${(await get(kv, "item", "a"))?.toFixed(2)}`, /^older-data: /],
  [
    "is listed",
    async (kv) => (await Array.fromAsync(kv.list({ prefix: ["item"] }))).map((it) => `<li>${it.value}`),
    /^older-data: /,
  ],
  [
    "decides the status",
    async (kv) => ((await get(kv, "item", "a")) === 5 ? 200 : 403),
    /^keep-strong: .* from 403 to 200/,
  ],
  [
    "decides on a refusal with status 200",
    async (kv) => ((await get(kv, "item", "a")) === 5 ? { data: null } : { errors: ["forbidden"] }),
    DECIDES,
  ],
  [
    "decides whether a secret is shown",
    async (kv) => ({ data: (await get(kv, "item", "a")) === 5 ? "the salaries" : null }),
    DECIDES,
  ],
  ["decides a flag", async (kv) => ({ read: true, write: (await get(kv, "item", "a")) === 5, own: false }), DECIDES],
  [
    "is copied",
    async (kv) => void (await kv.set(["copy"], await get(kv, "item", "a"))),
    /^keep-strong: .* changes what is written/,
  ],
  [
    "is checked",
    async (kv) =>
      void (await kv
        .atomic()
        .check(await kv.get(["item", "a"]))
        .set(["x"], 1)
        .commit()),
    /^keep-strong: .* fail its check/,
  ],
  [
    "is overwritten",
    async (kv) => void (await kv.set(["item", "a"], (await get(kv, "item", "a")) && 7)),
    /^not-checked: .* writes \["item", "a"\] after reading it/,
  ],
  ["no request writes", async (kv) => `${await get(kv, "terms")}`, /^not-checked: no recorded write to \["terms"\]/],
])("replay: the verdict on a read whose value %s", async (_, read, verdict) => {
  const application: Application = (kv) => ({
    price: async (price) => void (await kv.atomic().set(["item", "a"], Number(price)).set(["item", "b"], 1).commit()),
    read: () => read(kv),
  });
  const recording = await record(application, ["price 5", "price 7", "read"]);
  // The first price is on every replica, as seed data is.
  const report = await replay(application, { ...recording, requests: recording.requests.slice(1) }, { runs: 2 });
  const { reads = [] } = report;
  expect(formatRaceReport(report).includes(`${reads[0]?.reason}`)).toBe(reads[0]?.result === "older-data");
  expect(reads.map(({ result, reason }) => `${result}: ${reason}`)).toEqual([expect.stringMatching(verdict)]);
});
