// Calls that follow the response belong to their request, in the recording and in the search.
import { readFile } from "node:fs/promises";
import type { Kv } from "@kvorum/sdk";
import { findRaces, formatRaceReport } from "kvorum/testing";
import { expect, test } from "vitest";
import { type Application, record, replay } from "./replayed-application.ts";
import { wait } from "./specimen.ts";

async function count(kv: Kv): Promise<void> {
  const { value } = await kv.get<number>(["clicks"]);
  await kv.set(["clicks"], (value ?? 0) + 1);
}

/** @param start begins the work that the redirect does not await */
function shortener(start: (kv: Kv) => Promise<unknown>) {
  let late: Promise<unknown> | undefined;
  const application: Application = (kv) => ({
    save: () => kv.set(["link"], "/"),
    open: async () => {
      await kv.get(["link"]);
      late = start(kv).catch(() => {});
      return 302;
    },
  });
  return { application, settled: async () => await late };
}

const after = (delayMs: number, work: () => Promise<unknown>): Promise<unknown> => wait(delayMs).then(work);
const PAIRS_ONLY = { isPairsOnly: true, runs: 12 };
const LOST_CLICK = [{ ids: ["lost-update:POST /open:clicks"] }];

test.for<[string, (kv: Kv) => Promise<unknown>]>([
  ["at once", count],
  ["in a timer", (kv) => after(1, () => count(kv))],
  ["after a file read", (kv) => readFile(import.meta.filename).then(() => count(kv))],
])("late work: a counter that starts %s loses updates", async ([, start]) => {
  const { application, settled } = shortener(start);
  const recording = await record(application, ["save", "open"], settled);
  expect(recording.requests.at(-1)?.writes).toHaveLength(1);
  expect((await replay(application, recording, PAIRS_ONLY)).findings).toMatchObject(LOST_CLICK);
});

test("late work: a timer that had not fired when the recording ended is searched, and adds no round trip", async () => {
  const recording = await record(shortener(async () => {}).application, ["save", "open"]);
  const report = await replay(shortener((kv) => after(60_000, () => count(kv))).application, recording);
  expect(report.findings).toMatchObject(LOST_CLICK);
  expect(report.routes).toContainEqual(expect.objectContaining({ route: "POST /open", roundTrips: 1 }));
});

test("late work: a line that no pair reaches is not searched", async () => {
  let delayMs = 1;
  const { application, settled } = shortener((kv) => after(delayMs, () => count(kv)));
  const recording = await record(application, ["save", "open"], settled);
  delayMs = 3_600_000;
  expect(formatRaceReport(await replay(application, recording, PAIRS_ONLY))).toMatch(/\nIncomplete.* 1 of 2 lines/);
});

test.for([true, false])(
  "late work: a timer that resets a counter hides no race, and adds none (checked: %s)",
  async (isChecked) => {
    const hit = async (kv: Kv): Promise<number> => {
      for (;;) {
        const entry = await kv.get<number>(["hits"]);
        const write = kv.atomic().set(entry.key, (entry.value ?? 0) + 1);
        if ((await (isChecked ? write.check(entry) : write).commit()).ok) {
          setTimeout(() => kv.delete(["hits"]), 60_000);
          return isChecked ? (entry.value ?? 0) : 0;
        }
      }
    };
    expect((await findRaces({ actions: { hit } })).ok).toBe(isChecked);
  },
);

test("late work: an unrelated timer neither lets a record expire nor keeps a run from ending", async () => {
  const claim = async (kv: Kv): Promise<boolean> => {
    setTimeout(() => {}, 60_000);
    setInterval(() => {}, 10);
    return (await kv.get(["seat"])).value === null && (await kv.set(["seat"], 1, { expireIn: 30_000 })).ok;
  };
  expect((await findRaces({ actions: { claim } }, { runs: 60 })).findings).toMatchObject([{ cause: "double-create" }]);
});

test("recording: an update whose read only the recording has is not checked", async () => {
  const application: Application = (kv) => {
    let cached: number | undefined;
    return {
      open: async () => {
        cached ??= (await kv.get<number>(["clicks"])).value ?? 0;
        await kv.set(["clicks"], cached + 1);
      },
    };
  };
  const report = await replay(application, await record(application, ["open"]), PAIRS_ONLY);
  expect(report.notChecked).toMatchObject([{ reason: expect.stringContaining("a cache in memory") }]);
});
