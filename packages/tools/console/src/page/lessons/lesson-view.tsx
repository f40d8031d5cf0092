// One lesson: its text, its question and the result.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { WatchedRow } from "../clients/watched-row.tsx";
import type { Model } from "../model.ts";
import { PausedNote } from "../timeline/paused-note.tsx";
import type { Explanation, Lesson, Step } from "./lesson.ts";
import type { LessonRunner, Stage } from "./lesson-runner.ts";

interface LessonViewProps {
  readonly play: LessonRunner;
  readonly model: Model;
  /** Null: this is the last one. */
  readonly next: Lesson | null;
  readonly onBegin: (lesson: Lesson) => void;
  readonly onLeave: () => void;
}

export function LessonView({ play, model, next, onBegin, onLeave }: LessonViewProps) {
  const { lesson } = play;
  const stage = play.stage.value;
  const article = useRef<HTMLElement>(null);
  useLayoutEffect(() => followReader(article.current), [stage.kind, play.position.value]);
  return (
    <article class="lessons-lesson" ref={article}>
      <header>
        <h2>{lesson.title}</h2>
        <span class="lessons-place">
          {stage.kind === "over" ? "Done" : `${play.position.value + 1} of ${lesson.steps.length}`}
        </span>
        <button type="button" onClick={onLeave}>
          Leave
        </button>
      </header>
      {model.world.value?.mode === "sim" || lesson.risk === null || stage.kind === "over" ? null : (
        <p class="lessons-risk" role="alert">
          This lesson affects the running cluster. {lesson.risk}
        </p>
      )}
      <StageView play={play} stage={stage} />
      {stage.kind === "preparing" || stage.kind === "acting" ? <PausedNote model={model} /> : null}
      {stage.kind === "over" || stage.kind === "stuck" ? (
        <p class="lessons-buttons">
          {next === null || stage.kind === "stuck" ? null : (
            <button type="button" class="lessons-go" onClick={() => onBegin(next)}>
              Next: {next.title}
            </button>
          )}
          <button type="button" onClick={() => onBegin(lesson)}>
            Restart lesson
          </button>
        </p>
      ) : null}
      <WatchedRow model={model} />
    </article>
  );
}

/** The clicked element is gone, so focus and scroll to the next one, without stealing the focus from elsewhere. */
function followReader(article: HTMLElement | null): void {
  const { activeElement, body } = document;
  if (article !== null && (activeElement === body || article.contains(activeElement))) {
    article.querySelector<HTMLElement>(".lessons-turn")?.focus();
  }
}

function StageView({ play, stage }: { readonly play: LessonRunner; readonly stage: Stage }) {
  switch (stage.kind) {
    case "preparing":
      return (
        <p class="lessons-turn" tabIndex={-1} role="status">
          Preparing the cluster…
        </p>
      );
    case "stuck":
      return (
        <p class="lessons-turn" tabIndex={-1} role="status">
          {stage.why}
        </p>
      );
    case "over":
      return <Words description={stage.description} isTurn />;
    case "asking":
    case "acting":
    case "explanation":
      return (
        <>
          <Words description={stage.step.description} isTurn={stage.kind === "asking"} />
          <Choices step={stage.step} chosen={stage.kind === "asking" ? undefined : stage.chosen} play={play} />
          <div role="status">
            {stage.kind === "acting" ? <p class="lessons-acting">{stage.description}…</p> : null}
            {stage.kind === "explanation" ? <Feedback {...stage} /> : null}
          </div>
          {stage.kind === "explanation" ? (
            <p class="lessons-buttons">
              <button type="button" class="lessons-go lessons-turn" onClick={() => play.answer(null)}>
                Continue
              </button>
            </p>
          ) : null}
        </>
      );
  }
}

interface ChoicesProps {
  readonly step: Step;
  /** Undefined: not answered yet. Null: there was no choice. */
  readonly chosen: number | null | undefined;
  readonly play: LessonRunner;
}

function Choices({ step: { asks }, chosen, play }: ChoicesProps) {
  if (typeof asks === "string") {
    return chosen === undefined ? (
      <p class="lessons-buttons">
        <button type="button" class="lessons-go" onClick={() => play.answer(null)}>
          {asks}
        </button>
      </p>
    ) : null;
  }
  return (
    <fieldset class="lessons-choices" disabled={chosen !== undefined}>
      <legend>{asks.text}</legend>
      {asks.choices.map(({ text }, i) => (
        <button type="button" key={text} aria-pressed={chosen === i} onClick={() => play.answer(i)}>
          {text}
        </button>
      ))}
    </fieldset>
  );
}

interface FeedbackProps {
  readonly step: Step;
  readonly chosen: number | null;
  readonly explanation: Explanation;
}

function Feedback({ step: { asks }, chosen, explanation: { correctChoice, description } }: FeedbackProps) {
  const choice = typeof asks === "string" || chosen === null ? null : (asks.choices[chosen] ?? null);
  const isRight = chosen === correctChoice;
  return (
    <div class="lessons-told">
      {choice === null ? null : (
        <p class={isRight ? "lessons-right" : "lessons-other"}>
          <strong>
            {isRight
              ? "✓ As you predicted."
              : correctChoice === null
                ? "◔ None of these, this time."
                : "◔ It came out differently."}
          </strong>
        </p>
      )}
      <Words description={description} />
      {choice === null || isRight ? null : (
        <p class="lessons-otherwise">
          {correctChoice === null
            ? "Another fault interfered. Restart the lesson to heal the cluster."
            : `You said “${choice.text}”. ${choice.otherwise}`}
        </p>
      )}
    </div>
  );
}

interface WordsProps {
  readonly description: readonly string[];
  /** Whether the user should read these next. */
  readonly isTurn?: boolean;
}

function Words({ description, isTurn = false }: WordsProps) {
  return (
    <div class={isTurn ? "lessons-words lessons-turn" : "lessons-words"} tabIndex={-1}>
      {description.map((sentence) => (
        <p key={sentence}>{emphasized(sentence)}</p>
      ))}
    </div>
  );
}

/** Emphasizes text between *asterisks*. */
function emphasized(sentence: string): ComponentChildren {
  return sentence.split("*").map((part, i) => (i % 2 === 1 ? <strong key={part}>{part}</strong> : part));
}
