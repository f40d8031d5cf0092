// The consistency levels of a baseline, over the commits of one application.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createSharedDirectory } from "@kvorum/runtime/testing";
import type { KvConsistencyLevel } from "@kvorum/sdk";
import {
  baselineWithRequests,
  compareRequests,
  readBaseline,
  requireReadLevels,
  writeBaseline,
} from "@kvorum/supervisor/races";
import { expect, test } from "vitest";
import { type Application, record, replay } from "../races/replayed-application.ts";

const directory = createSharedDirectory();
const STEPS = ["login ada", "me ada"];
const bounded = (maxStalenessMs: number): KvConsistencyLevel => ({ level: "bounded", maxStalenessMs });

/** Two lines read the session. */
function site(first: KvConsistencyLevel, second = first): Application {
  return (kv) => ({
    login: (user) => kv.set(["session", user], true).then(() => 200),
    me: async (user) => {
      await kv.get(["session", user], { consistency: first });
      await kv.get(["session", user, "theme"], { consistency: second });
    },
  });
}

async function measure(application: Application, recorded = application): ReturnType<typeof replay> {
  return await replay(application, await record(recorded, STEPS), { skipsRaces: true });
}

async function regressionsOf(before: Application, after: Application, recorded = after): Promise<readonly string[]> {
  await writeBaseline(directory, "baseline.json", baselineWithRequests(undefined, await measure(before), directory));
  const baseline = readBaseline(join(directory, "baseline.json"));
  return compareRequests(await measure(after, recorded), baseline, directory).regressions;
}

const LEVELS: Readonly<Record<string, KvConsistencyLevel>> = {
  strong: "strong",
  session: "session",
  short: bounded(100),
  long: bounded(5_000),
  eventual: "eventual",
};

test.each([
  ["strong", ["session", "short", "long", "eventual"]],
  ["session", ["short", "long", "eventual"]],
  ["short", ["session", "long", "eventual"]],
  ["long", ["session", "eventual"]],
  ["eventual", []],
])("consistency gate: a read that was %s is weaker as %j", async (name, weaker) => {
  const failed: string[] = [];
  for (const [other, level] of Object.entries(LEVELS)) {
    const regressions = await regressionsOf(site(LEVELS[name] ?? "strong"), site(level));
    if (regressions.some((text) => text.includes('reads "session"'))) {
      failed.push(other);
    }
  }
  expect(failed).toEqual(weaker);
});

test("consistency gate: a stronger read passes, unless it adds a round trip", async () => {
  expect(await regressionsOf(site("eventual"), site("session", bounded(100)))).toEqual([]);
  expect(await regressionsOf(site("eventual"), site("strong", "eventual"))).toEqual([
    expect.stringContaining("POST /me makes 1 sequential round trip, up from 0"),
  ]);
});

test("consistency gate: a regression names the line, both levels and the route", async () => {
  expect(await regressionsOf(site("strong"), site("strong", "eventual"))).toEqual([
    expect.stringMatching(
      /consistency-gate\.test\.ts:\d+ reads "session" at eventual, and the baseline has strong, in POST \/me: undo it, or add --update-baseline$/,
    ),
  ]);
});

test("consistency gate: a weak read of a key does not hide a weakened one in the same route", async () => {
  const mixed = site("strong", "eventual");
  expect(await regressionsOf(mixed, site("eventual"))).not.toEqual([]);
  expect(await regressionsOf(mixed, mixed)).toEqual([]);
});

test("consistency gate: weak reads may be merged into one call, and split again", async () => {
  const merged: Application = (kv, send) => ({
    ...site("eventual")(kv, send),
    me: (user) =>
      kv.getMany(
        [
          ["session", user],
          ["session", user, "theme"],
        ],
        { consistency: "eventual" },
      ),
  });
  expect(await regressionsOf(site("eventual"), merged)).toEqual([]);
  expect(await regressionsOf(merged, site("eventual"))).toEqual([]);
});

test("consistency gate: a read that was weakened after the recording fails", async () => {
  expect(await regressionsOf(site("strong"), site("strong", "eventual"), site("strong"))).toHaveLength(1);
});

/** Whichever route finds the cache empty fills it. @param fills the routes that do so while recording, as on a slower machine */
async function measureCache(fills: readonly string[], level: KvConsistencyLevel, isAlsoUncached = false) {
  const cached =
    (expiresFor: readonly string[]): Application =>
    (kv) => {
      let isFilled = false;
      const read = async (route: string): Promise<void> => {
        if (!isFilled || expiresFor.includes(route)) {
          isFilled = true;
          await kv.get(["flags"], { consistency: level });
        }
      };
      return {
        login: (user) => read("login").then(() => kv.set(["session", user], true).then(() => 200)),
        me: (user) => read("me").then(() => kv.get(["session", user])),
        about: () => read("about"),
        news: () => kv.get([isAlsoUncached ? "flags" : "news"], { consistency: "eventual" }),
      };
    };
  return await replay(cached([]), await record(cached(fills), [...STEPS, "about", "news"]), { skipsRaces: true });
}

test.for([
  ["eventual", false],
  ["eventual", true],
  ["strong", false],
] as const)(
  "consistency gate: any route may fill a cache at %s (read elsewhere too: %s)",
  async ([level, isShared]) => {
    const fast = await measureCache([], level, isShared);
    const slow = await measureCache(["me", "about"], level, isShared);
    expect(compareRequests(slow, baselineWithRequests(undefined, fast, directory), directory).regressions).toEqual([]);
    expect(compareRequests(fast, baselineWithRequests(undefined, slow, directory), directory).regressions).toEqual([]);
  },
);

test.for([false, true])("consistency gate: a cache's read must not weaken (weak elsewhere: %s)", async (isShared) => {
  const baseline = baselineWithRequests(undefined, await measureCache([], "strong", isShared), directory);
  expect(compareRequests(await measureCache(["me"], "eventual", isShared), baseline, directory).regressions).toEqual([
    expect.stringContaining('reads "flags" at eventual, and the baseline has strong, in POST /login, POST /me'),
  ]);
});

test("consistency gate: a route must not switch to another route's weak read", async () => {
  const sharing =
    (isWeak: boolean): Application =>
    (kv) => {
      const weak = (user: string) => kv.get(["session", user], { consistency: "eventual" });
      return { login: weak, me: isWeak ? weak : (user) => kv.get(["session", user]) };
    };
  expect(await regressionsOf(sharing(false), sharing(true))).toEqual([expect.stringContaining("in POST /me")]);
});

test("consistency gate: a route must not replace its strong read by a cache's", async () => {
  const shop =
    (isCached: boolean): Application =>
    (kv) => {
      const cache = new Map();
      const cached = async (id: string) =>
        cache.get(id) ?? cache.set(id, await kv.get(["session", id], { consistency: "eventual" }));
      return {
        login: (user) => cached("guest").then(() => kv.set(["seen", user], true).then(() => 200)),
        me: (user) => (isCached ? cached("admin") : kv.get(["session", "admin"])).then(() => kv.get(["seen", user])),
      };
    };
  const baseline = baselineWithRequests(undefined, await measure(shop(false)), directory);
  const report = await measure(shop(true));
  const readLevels = report.readLevels?.map((it) => (it.level === "strong" ? it : { ...it, isCached: true as const }));
  for (const old of [baseline, { ...baseline, version: 3 as const, strongReads: undefined }]) {
    expect(compareRequests({ ...report, readLevels }, old, directory).regressions).toEqual([
      expect.stringContaining('reads "session" at eventual, and the baseline has strong, in POST /me'),
    ]);
  }
});

test.for([0, 500])("consistency gate: a queue handler's round trips count, after a delay of %i ms", async (delay) => {
  const mailer =
    (steps: number, width = 1): Application =>
    (kv, send) => {
      void kv.listenQueue(async () => {
        for (let step = 0; step < steps; step++) {
          await Promise.all(Array.from({ length: width }, (_, i) => kv.get(["product", step, i])));
        }
      });
      return { ...site("strong")(kv, send), login: () => kv.enqueue("mail", { delay }).then(() => 200) };
    };
  expect(await regressionsOf(mailer(2), mailer(3))).toEqual([
    expect.stringMatching(/^queue makes 3 sequential round trips, up from 2/),
  ]);
  expect(await regressionsOf(mailer(2), mailer(2, 4))).toEqual([]);
  expect(await regressionsOf(mailer(2), mailer(1))).toEqual([]);
});

test("consistency gate: without races, round trips are counted and no pair is run", async () => {
  expect(await measure(site("strong"))).toMatchObject({
    runs: 0,
    routes: [
      { route: "POST /login", roundTrips: 1 },
      { route: "POST /me", roundTrips: 2 },
    ],
  });
});

test("consistency gate: a baseline of version 2 needs one update, which keeps its races", async () => {
  const path = join(directory, "old.json");
  const kept = { seed: 7, accepted: ["lost-update:POST /buy:shop"], notSearched: [{ route: "WS /chat", key: "chat" }] };
  writeFileSync(path, JSON.stringify({ version: 2, ...kept, searched: [], routes: {} }));
  const old = readBaseline(path);
  const needsUpdate = expect.stringContaining("needs one update");
  expect(compareRequests(await measure(site("strong")), old, directory)).toEqual({
    regressions: [],
    warnings: expect.arrayContaining([needsUpdate]),
  });
  const weak = await measure(site("eventual"));
  expect(compareRequests(weak, old, directory).regressions).toEqual([needsUpdate]);
  const updated = baselineWithRequests(old, weak, directory);
  expect(updated).toMatchObject({ version: 4, ...kept });
  expect(compareRequests(weak, updated, directory)).toEqual({ regressions: [], warnings: [] });
});

test("consistency gate: a recording without levels is refused", async () => {
  const recording = await record(site("strong"), STEPS);
  requireReadLevels(recording);
  expect(() => requireReadLevels({ ...recording, readLevels: undefined })).toThrow("lacks the consistency levels");
});
