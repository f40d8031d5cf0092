import { expect, test } from "vitest";
import { found } from "../clients/await-action.ts";
import { Model } from "../model.ts";
import { LESSONS } from "./all-lessons.ts";
import { CUT_CABLE } from "./cut-cable.ts";
import { LessonRunner, type Stage } from "./lesson-runner.ts";
import { LOST_REGION } from "./lost-region.ts";
import { OWN_WRITES } from "./own-writes.ts";
import { STALE_READ } from "./stale-read.ts";
import { openTestChannel } from "./testing/test-channel.ts";

const TIMEOUT_MS = 20_000;

type StageOf<K extends Stage["kind"]> = Extract<Stage, { kind: K }>;

/** @returns the next stage that waits for the user, or the end */
async function readersTurn(
  play: LessonRunner,
  after: Stage | null,
): Promise<StageOf<"asking" | "explanation" | "over" | "stuck">> {
  return await found(() => {
    const stage = play.stage.value;
    return stage === after || stage.kind === "preparing" || stage.kind === "acting" ? null : stage;
  }, AbortSignal.timeout(TIMEOUT_MS));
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

test("lessons: a default cluster behaves as each lesson says", async () => {
  await using channel = await openTestChannel("deploy");
  const model = new Model(channel);
  const answers = [];
  for (const lesson of LESSONS) {
    const { came, end } = await playThrough(new LessonRunner(lesson, model));
    answers.push([lesson.title, end.kind, ...came]);
  }
  expect(answers).toEqual([
    ["A stale read", "over", null, 1, 1],
    ["Read your own writes", "over", null, 1, 1],
    ["Why three voters", "over", 1, 1, null],
    ["A cut ocean cable", "over", 2, 1, 1, 0],
    ["A lost region, and what it cost", "over", 0, 2, 1],
    ["A queue through a failover", "over", null, 2, 1],
  ]);
});

test.for([5_000, 14_000])("lesson: a read misses its own write after a pause of %i ms", async (pauseMs) => {
  await using channel = await openTestChannel("deploy");
  const model = new Model(channel);
  const play = new LessonRunner(OWN_WRITES, model);
  let stage = await readersTurn(play, null);
  for (const waitMs of [0, pauseMs, 0]) {
    const untilMs = (model.time.value?.atMs ?? 0) + waitMs;
    await found(() => ((model.time.value?.atMs ?? 0) >= untilMs ? true : null), AbortSignal.timeout(TIMEOUT_MS));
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
  await found(() => (model.scene.value?.links.length === 0 ? null : true), AbortSignal.timeout(TIMEOUT_MS));
  play.leave();
  const links = await found(
    () => (model.scene.value?.links.length === 0 ? model.scene.value.links : null),
    AbortSignal.timeout(TIMEOUT_MS),
  );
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
  await found(() => (play.stage.value.kind === "acting" ? true : null), AbortSignal.timeout(TIMEOUT_MS));
  channel.forget();
  const end = await readersTurn(play, next);
  expect(end).toMatchObject({ kind: "stuck", why: expect.stringContaining("was rewound") });
});

test("lesson: cannot run on a single-region cluster, and says why", async () => {
  await using channel = await openTestChannel("local");
  const { end } = await playThrough(new LessonRunner(STALE_READ, new Model(channel)));
  expect(end).toMatchObject({ kind: "stuck", why: expect.stringContaining("in 2 regions") });
});
