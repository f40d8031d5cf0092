// The list of lessons, and the running one.
import { useSignal } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { Model } from "../model.ts";
import { LESSONS } from "./all-lessons.ts";
import type { Lesson } from "./lesson.ts";
import { LessonRunner } from "./lesson-runner.ts";
import { LessonView } from "./lesson-view.tsx";
import "./lessons.css";

export function LessonsPanel({ model }: { readonly model: Model }) {
  const play = useSignal<LessonRunner | null>(null);
  /** Resolves when the previous lesson has restored the cluster. */
  const inOrder = useRef(Promise.resolve());
  const leave = (): void => {
    inOrder.current = play.peek()?.leave() ?? inOrder.current;
    play.value = null;
  };
  const begin = (lesson: Lesson): void => {
    leave();
    play.value = new LessonRunner(lesson, model, { inOrder: inOrder.current });
  };
  const world = model.world.value;
  // A new cluster has no lesson, unless its link holds one.
  useLayoutEffect(() => {
    const saved = model.lesson.peek();
    const lesson = LESSONS.find(({ title }) => title === saved?.title);
    play.value = saved && lesson ? new LessonRunner(lesson, model, { saved: saved.progress }) : null;
    inOrder.current = Promise.resolve();
  }, [world?.serial]);
  if (world === null) {
    return null;
  }
  return (
    <section class="lessons">
      {play.value === null ? (
        <>
          <p class="lessons-note">
            Six short lessons. You predict, the cluster answers. Each takes two or three minutes.
            {world.mode === "sim" ? null : " Starting one heals this cluster's faults, and most then inject their own."}
          </p>
          <ol class="lessons-list">
            {LESSONS.map((lesson) => (
              <li key={lesson.title}>
                <button type="button" onClick={() => begin(lesson)}>
                  <strong>{lesson.title}</strong>
                  <span>{lesson.about}</span>
                </button>
              </li>
            ))}
          </ol>
        </>
      ) : (
        <LessonView
          key={play.value}
          play={play.value}
          model={model}
          next={LESSONS[LESSONS.indexOf(play.value.lesson) + 1] ?? null}
          onBegin={begin}
          onLeave={leave}
        />
      )}
    </section>
  );
}
