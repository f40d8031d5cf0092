import { mustExist } from "@kvorum/base";
import { expect, test } from "vitest";
import { momentOf } from "../../playground/link.ts";
import { parseMoment } from "../../playground/parse-moment.ts";
import { found } from "../clients/await-action.ts";
import { Model } from "../model.ts";
import { LESSONS } from "./all-lessons.ts";
import { CUT_CABLE } from "./cut-cable.ts";
import { LessonRunner, type Stage } from "./lesson-runner.ts";
import { LOST_REGION } from "./lost-region.ts";
import { OWN_WRITES } from "./own-writes.ts";
import { STALE_READ } from "./stale-read.ts";
import { openPlayback } from "./testing/open-playback.ts";
import { openTestChannel } from "./testing/test-channel.ts";
import { THREE_VOTERS } from "./three-voters.ts";

/** The test's own timeout ends a wait: a limit in real time would fail on a busy machine. */
const NEVER = new AbortController().signal;
/** The correct choice of each step. */
const ANSWERS = [
  ["A stale read", "over", null, 1, 1],
  ["Read your own writes", "over", null, 1, 1],
  ["Why three voters", "over", 1, 1, null],
  ["A cut ocean cable", "over", 2, 1, 1, 0],
  ["A lost region, and what it cost", "over", 0, 2, 1],
  ["A queue through a failover", "over", null, 2, 1],
];

type StageOf<K extends Stage["kind"]> = Extract<Stage, { kind: K }>;

/** @returns the next stage that waits for the user, or the end */
async function readersTurn(
  play: LessonRunner,
  after: Stage | null,
): Promise<StageOf<"asking" | "explanation" | "over" | "stuck">> {
  return await found(() => {
    const stage = play.stage.value;
    return stage === after || stage.kind === "preparing" || stage.kind === "acting" ? null : stage;
  }, NEVER);
}

/** Always picks the first choice. @returns the correct choices, and how the lesson ended */
async function playThrough(
  play: LessonRunner,
): Promise<{ readonly came: readonly (number | null)[]; readonly end: Stage }> {
  const came: (number | null)[] = [];
  let stage = await readersTurn(play, null);
  while (stage.kind === "asking" || stage.kind === "explanation") {
    if (stage.kind === "explanation") {
      came.push(stage.explanation.correctChoice);
    }
    play.answer(0);
    stage = await readersTurn(play, stage);
  }
  return { came, end: stage };
}

async function playAll(model: Model): Promise<readonly unknown[]> {
  const answers = [];
  for (const lesson of LESSONS) {
    const { came, end } = await playThrough(new LessonRunner(lesson, model));
    answers.push([lesson.title, end.kind, ...came]);
  }
  return answers;
}

test("lessons: a default cluster behaves as each lesson says", async () => {
  await using channel = await openTestChannel("deploy");
  expect(await playAll(new Model(channel))).toEqual(ANSWERS);
});

test.for(["Frankfurt,Tokyo,Paris", "Frankfurt,Paris"])(
  "lessons: each behaves as it says on %s at 50×",
  async (topology) => {
    await using playback = await openPlayback({ topology, speed: 50, isPlaying: true });
    expect(await playAll(playback.model)).toEqual(ANSWERS);
  },
);

test("lesson: a session that an earlier lesson lost does not affect it", async () => {
  await using playback = await openPlayback({ topology: "deploy", speed: 1, isPlaying: true });
  await playThrough(new LessonRunner(LOST_REGION, playback.model));
  const { came, end } = await playThrough(new LessonRunner(OWN_WRITES, playback.model));
  expect(ANSWERS).toContainEqual([OWN_WRITES.title, end.kind, ...came]);
});

test("lesson: the time of replication does not depend on the speed, even if it is raised within the step", async () => {
  const timesMs = [];
  for (const speed of [1, 50]) {
    await using playback = await openPlayback({ topology: "deploy", speed, isPlaying: true });
    const play = new LessonRunner(STALE_READ, playback.model);
    const question = await readersTurn(play, null);
    play.answer(null);
    await found(() => (play.stage.value.kind === "acting" ? true : null), NEVER);
    playback.model.send({ kind: "speed", speed });
    timesMs.push(Number(/\*(\d+) ms\* later/.exec(JSON.stringify(await readersTurn(play, question)))?.[1]));
  }
  // Half of the round trip from Virginia to Singapore, and the way to the second replica there.
  expect(timesMs).toEqual([expect.closeTo(115, -1.5), expect.closeTo(115, -1.5)]);
});

test.for(LESSONS)("lesson: $title continues from a link to any of its stages", async (lesson) => {
  const came = [];
  let playback = await openPlayback({ topology: "deploy", speed: 1, isPlaying: true });
  let play = new LessonRunner(lesson, playback.model);
  /** Replaces the playground by one that is opened from its link. */
  const reload = async (): Promise<void> => {
    const { world, time, recording, lesson: saved } = playback.model;
    const now = mustExist(time.value ?? undefined, "the time");
    const moment = momentOf(mustExist(world.value ?? undefined, "the cluster"), now, recording.value);
    const link = { ...moment, speed: now.speed || 1, isPlaying: now.speed > 0, lesson: saved.value };
    await playback[Symbol.asyncDispose]();
    playback = await openPlayback(parseMoment(JSON.parse(JSON.stringify(link))));
    play = new LessonRunner(lesson, playback.model, { saved: playback.model.lesson.value?.progress ?? null });
  };
  const textOf = (stage: Stage): string => JSON.stringify(stage);
  let stage = await readersTurn(play, null);
  while (stage.kind === "asking" || stage.kind === "explanation") {
    await reload();
    const resumed = await readersTurn(play, null);
    expect(textOf(resumed)).toBe(textOf(stage));
    const actions = Object.keys(playback.model.lesson.value?.progress?.actionIds ?? {}).length;
    play.answer(0);
    if (stage.kind === "explanation") {
      came.push(stage.explanation.correctChoice);
    } else {
      const hasActed = () => Object.keys(playback.model.lesson.value?.progress?.actionIds ?? {}).length > actions;
      await found(() => hasActed() || null, NEVER);
      await reload();
    }
    stage = await readersTurn(play, resumed);
  }
  await playback[Symbol.asyncDispose]();
  expect(ANSWERS).toContainEqual([lesson.title, stage.kind, ...came]);
});

test.for([5_000, 14_000])("lesson: a read misses its own write after a pause of %i ms", async (pauseMs) => {
  await using channel = await openTestChannel("deploy");
  const model = new Model(channel);
  const play = new LessonRunner(OWN_WRITES, model);
  let stage = await readersTurn(play, null);
  for (const waitMs of [0, pauseMs, 0]) {
    const untilMs = (model.time.value?.atMs ?? 0) + waitMs;
    await found(() => ((model.time.value?.atMs ?? 0) >= untilMs ? true : null), NEVER);
    play.answer(0);
    stage = await readersTurn(play, stage);
  }
  expect(stage).toMatchObject({ kind: "explanation", explanation: { correctChoice: 1 } });
});

test("lesson: a user who leaves in the middle finds the cluster healed", async () => {
  await using channel = await openTestChannel("deploy");
  const model = new Model(channel);
  const play = new LessonRunner(CUT_CABLE, model);
  const question = await readersTurn(play, null);
  play.answer(0);
  await readersTurn(play, question);
  await found(() => (model.scene.value?.links.length === 0 ? null : true), NEVER);
  play.leave();
  const links = await found(() => (model.scene.value?.links.length === 0 ? model.scene.value.links : null), NEVER);
  expect(links).toEqual([]);
});

test("lesson: a user who leaves after a forced failover finds the primary region restored", async () => {
  await using channel = await openTestChannel("deploy");
  const model = new Model(channel);
  const play = new LessonRunner(LOST_REGION, model);
  let stage = await readersTurn(play, null);
  for (let answered = 0; answered < 3; answered += 1) {
    play.answer(0);
    stage = await readersTurn(play, stage);
  }
  expect(model.scene.value?.primaryRegion).toBe("europe-west3");
  await play.leave();
  expect(model.scene.value).toMatchObject({ primaryRegion: "us-east4", links: [] });
});

test("lesson: after a rewind it reports the rewind instead of explaining undone actions", async () => {
  await using channel = await openTestChannel("deploy");
  const play = new LessonRunner(STALE_READ, new Model(channel));
  const question = await readersTurn(play, null);
  play.answer(null);
  const published = await readersTurn(play, question);
  play.answer(null);
  const next = await readersTurn(play, published);
  play.answer(0);
  await found(() => (play.stage.value.kind === "acting" ? true : null), NEVER);
  channel.forget();
  const end = await readersTurn(play, next);
  expect(end).toMatchObject({ kind: "stuck", why: expect.stringContaining("was rewound") });
});

test("lesson: a result is withdrawn by a rewind to before it, and returns with its replay", async () => {
  await using playback = await openPlayback({ topology: "deploy", speed: 1, isPlaying: true });
  const { model } = playback;
  const play = new LessonRunner(STALE_READ, model);
  const question = await readersTurn(play, null);
  play.answer(null);
  const result = await readersTurn(play, question);
  const endMs = model.time.value?.atMs ?? 0;
  const writtenAtMs = model.records.value.find(({ act }) => act.kind === "set")?.atMs ?? 0;
  const stageAt = async (atMs: number): Promise<Stage> => {
    model.send({ kind: "go", atMs });
    const isThere = () => Math.abs((model.time.value?.atMs ?? 0) - atMs) < 0.1 && model.time.value?.way === undefined;
    await found(() => isThere() || null, NEVER);
    return play.stage.value;
  };
  model.send({ kind: "speed", speed: 0 });
  const rewound = { kind: "stuck", why: expect.stringContaining("was rewound") };
  expect(await stageAt(writtenAtMs - 1)).toEqual(rewound);
  expect(await stageAt(writtenAtMs + 0.5)).toEqual(rewound);
  expect(await stageAt(endMs)).toBe(result);
});

test("lesson: cannot run on a single-region cluster, and says why", async () => {
  await using channel = await openTestChannel("local");
  const { end } = await playThrough(new LessonRunner(STALE_READ, new Model(channel)));
  expect(end).toMatchObject({ kind: "stuck", why: expect.stringContaining("Add one under Regions") });
});

test("lesson: three voters need no second region", async () => {
  await using playback = await openPlayback({ topology: "Tokyo" });
  const { came, end } = await playThrough(new LessonRunner(THREE_VOTERS, playback.model));
  expect(ANSWERS).toContainEqual([THREE_VOTERS.title, end.kind, ...came]);
});
