// Deno writes a database, kvorum moves it in and out by every route, and Deno compares the results with the source.
import { copyFileSync, readFileSync } from "node:fs";
import { createPrng, mustExist, type Prng } from "@kvorum/base";
import { seedsOf } from "@kvorum/runtime/testing";
import { expect, test } from "vitest";
import {
  DISTURBANCES,
  type Disturbance,
  HAS_ENGINE,
  HostedDatabase,
  NO_ENGINE,
  SOURCE_TOKEN,
} from "../../support/hosted-database.ts";
import { resultOf } from "../../support/run-process.ts";
import { type Contents, Project } from "./project.ts";

const SEEDS = seedsOf("KVORUM_DATABASE_SEEDS", "1..4");
/** The first part "session", in hex. FF after its end would make it a longer string. */
const SESSION_KEY = /^0273657373696F6E00(?!FF)/;
const WEEK_MS = 7 * 86_400_000;
/** Each failed read costs a pause in real time. */
const FAILURES_MAX = 5;

test.for(SEEDS)("seed %i: a database arrives by URL, and returns to Deno", async (seed, { skip }) => {
  skip(!HAS_ENGINE, NO_ENGINE);
  const project = new Project();
  await project.generate("source.db", seed);
  const startedAtMs = Date.now();
  const summary = await importByUrl(project, createPrng(seed, "url"));
  const endedAtMs = Date.now();
  await project.json("export", "--to-deno", "back.db", "--embedded", "store");

  const back = project.rowsOf("back.db");
  expect(back.stored).toEqual(project.rowsOf("source.db").stored);
  const source = await expectEqualInDeno(project);
  const isInAWeek = (atMs: number): boolean => atMs >= startedAtMs + WEEK_MS && atMs <= endedAtMs + WEEK_MS;
  expect(back.expiries.map((atMs) => (isInAWeek(atMs) ? "in a week" : atMs))).toEqual(
    source.isSession.map((isSession) => (isSession ? "in a week" : -1)),
  );
  const descending = (counts: readonly number[]): number[] => counts.toSorted((a, b) => b - a);
  const listed = summary.prefixes.filter(({ prefix }) => prefix !== null).map(({ records }) => records);
  expect(descending(listed)).toEqual(descending(source.firstPartCounts).slice(0, 100));
  expect(summary.prefixes.reduce((sum, { records }) => sum + records, 0)).toBe(source.records.length);
});

test.for(SEEDS)("seed %i: a database arrives from a file, and returns to Deno with its expiry times", async (seed) => {
  const project = new Project();
  const { messages } = await project.generate("source.db", seed);
  const route = seed % 3;
  const first = route === 0 ? "store" : "first";
  const imported = await project.run("import", "--from-deno", "source.db", "--embedded", first, "--json");
  const rows = project.rowsOf("source.db");
  const records = rows.stored.length;
  expect([imported.exitCode, JSON.parse(imported.stdout)]).toEqual(
    messages === 0 ? [0, { ok: true, records }] : [1, { ok: false, records, queueMessages: messages }],
  );
  if (route > 0) {
    await project.json("export", "all.ndjson", "--embedded", first);
    const text = route === 1 ? "" : readFileSync(project.pathOf("all.ndjson"), "utf8");
    const result = await project.pipe(text, "import", route === 1 ? "all.ndjson" : "-", "--embedded", "store");
    expect(result.exitCode, result.stderr).toBe(0);
  }
  await project.json("export", "--to-deno", "back.db", "--embedded", "store");

  // A text export keeps values, but writes them with the header of Node's V8.
  expect(project.rowsOf("back.db")).toMatchObject(route === 0 ? rows : { expiries: rows.expiries });
  await expectEqualInDeno(project);
  if (route > 0) {
    const [before, after] = await project.read(`kvorum=./${first}`, "kvorum=./store");
    expectAbove(mustExist(after, "the store").nextVersionstamp, mustExist(before, "its source").versionstamps);
  }
});

interface Summary {
  readonly prefixes: readonly { readonly prefix: unknown; readonly records: number }[];
}

/** Through disturbances, and through Ctrl-C and kills, each followed by --resume. */
async function importByUrl(project: Project, random: Prng): Promise<Summary> {
  copyFileSync(project.pathOf("source.db"), project.pathOf("hosted.db"));
  await using hosted = await HostedDatabase.start(project.pathOf("hosted.db"));
  const hasSessions = project.rowsOf("source.db").stored.some((row) => SESSION_KEY.test(`${row}`));
  const expiry = hasSessions ? '["session"]=7d' : "none";
  const words = ["import", "--from-deno", hosted.url, "--embedded", "store", "--expire-in", expiry, "--json"];
  const disturb = createDisturber(random);
  let stops = random.integer(0, 2);
  for (let resume: string[] = []; ; resume = ["--resume"]) {
    const child = project.start(...words, ...resume);
    // The first page may precede the first write, and there would be nothing to resume. The check of a prefix reads one record before that.
    const stopAt = stops-- > 0 ? random.integer(1, 7) : -1;
    let pages = 0;
    hosted.onRead = (_, limit) => {
      if (limit > 1 && pages++ === stopAt) {
        child.kill(random.float() < 0.5 ? "SIGINT" : "SIGKILL");
        return "503";
      }
      return disturb();
    };
    const { exitCode, stdout, stderr } = await resultOf(child);
    expect(stdout + stderr).not.toContain(SOURCE_TOKEN);
    if (!child.killed) {
      expect(exitCode, stdout + stderr).toBe(0);
      const kinds = hosted.requests.map(({ path, authorization }) =>
        [path, authorization?.includes(SOURCE_TOKEN)].join(),
      );
      expect(new Set(kinds)).toEqual(new Set([`${new URL(hosted.url).pathname},true`, "/data/snapshot_read,false"]));
      expect(JSON.parse(stdout)).toMatchObject({ ok: true, verified: true });
      return JSON.parse(stdout);
    }
    expect(exitCode, stdout + stderr).toBeOneOf([1, null]);
  }
}

function createDisturber(random: Prng): () => Disturbance | undefined {
  let failures = 0;
  let last: Disturbance | undefined;
  return () => {
    const drawn = DISTURBANCES[random.integer(0, 2 * DISTURBANCES.length)];
    const isFailure = drawn !== undefined && drawn !== "short page";
    // A source that rejects every new token is broken, not disturbed.
    const isAllowed = isFailure && drawn !== last && failures++ < FAILURES_MAX;
    last = isAllowed ? drawn : random.float() < 0.4 ? "short page" : undefined;
    return last;
  };
}

/** @returns the source's contents */
async function expectEqualInDeno(project: Project): Promise<Contents> {
  const [found, store, back] = await project.read("deno=./source.db", "kvorum=./store", "deno=./back.db");
  const source = mustExist(found, "the source");
  expect(source.records).not.toEqual([]);
  for (const copy of [mustExist(store, "the store"), mustExist(back, "the file")]) {
    expect(copy.records).toEqual(source.records);
    expect(copy.versionstamps.filter((versionstamp, i) => versionstamp <= (source.versionstamps[i] ?? ""))).toEqual([]);
    expectAbove(copy.nextVersionstamp, [...source.versionstamps, ...copy.versionstamps]);
    expect(copy.lastOfLog).toBe("new");
  }
  return source;
}

function expectAbove(next: string, earlier: readonly string[]): void {
  expect(earlier.filter((versionstamp) => versionstamp >= next)).toEqual([]);
}
