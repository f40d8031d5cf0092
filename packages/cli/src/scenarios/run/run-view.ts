// Live progress of a run: on a terminal a block that is redrawn in place and finally cleared; elsewhere a line per
// step, phase, fault and minute.
import { formatRoughMs } from "@kvorum/base";
import type { Progress } from "@kvorum/scenario";
import type { CliContext } from "../../frame/cli-context.ts";
import { PLAIN_LINE_INTERVAL_MS_MAX } from "../../limits.ts";
import type { TextSink } from "../../output/sink.ts";
import { formatBlock, formatStep } from "./progress-block.ts";

/** Redraw interval of the run view: fast enough to follow, with negligible load on the measured machine. */
const REDRAW_INTERVAL_MS = 200;
/** Minimum interval between lines when the run view writes to a log. */
const PLAIN_LINE_INTERVAL_MS = 1_000;

/** Its methods may be passed around unbound. */
export interface RunView {
  show(progress: Progress): void;
  /** Shows activity before and after the run itself. */
  message(text: string): void;
  /** Clears the block, leaving the cursor at the start of a line. Idempotent. */
  clear(): void;
}

type Clock = () => number;

/** Writes to stderr. @param nowMs what tests replace */
export function createRunView(
  { stderr, errorPaint }: Pick<CliContext, "stderr" | "errorPaint">,
  nowMs: Clock = () => performance.now(),
): RunView {
  const timeLeftOf = createEstimator(nowMs);
  return stderr.isTty
    ? createRedrawnView(stderr, {
        nowMs,
        format: (progress, columns) =>
          formatBlock(progress, { columns, paint: errorPaint, note: timeLeftOf(progress) }),
      })
    : createPlainView(stderr, nowMs, timeLeftOf);
}

/** A shorter measurement of a run's speed is mostly that of the compiler's warm-up, in ms. */
const ESTIMATE_AFTER_MS = 3_000;
/** A run that has less time left by then gets no estimate, in ms. */
const ESTIMATED_MS_MIN = 20_000;

/** Gives the time that the load still needs, from its speed so far; empty while that is unknown, and in a short run. */
function createEstimator(nowMs: Clock): (progress: Progress) => string {
  let start: { readonly atMs: number; readonly fraction: number } | null = null;
  let advanced = { atMs: 0, fraction: -1 };
  return ({ step, fraction }) => {
    advanced = fraction > advanced.fraction ? { atMs: nowMs(), fraction } : advanced;
    start = step === "load" ? (start ?? { atMs: nowMs(), fraction }) : null;
    if (start === null || nowMs() - start.atMs < ESTIMATE_AFTER_MS || fraction <= start.fraction) {
      return "";
    }
    // The speed so far says nothing about a load that has stopped advancing, such as a script that outlasts its duration.
    if (nowMs() - advanced.atMs >= ESTIMATE_AFTER_MS) {
      return "";
    }
    const leftMs = ((nowMs() - start.atMs) * (1 - fraction)) / (fraction - start.fraction);
    return leftMs < ESTIMATED_MS_MIN ? "" : ` · about ${formatRoughMs(10_000 * Math.round(leftMs / 10_000))} left`;
  };
}

/** The smallest common terminal height. */
const ROWS_DEFAULT = 24;

interface RedrawnOptions {
  readonly nowMs: Clock;
  readonly format: (progress: Progress, columns: number) => readonly string[];
}

function createRedrawnView(sink: TextSink, { nowMs, format }: RedrawnOptions): RunView {
  let height = 0;
  let drawnAtMs = Number.NEGATIVE_INFINITY;
  const draw = (lines: readonly string[]): void => {
    // To the start of the block's first line, and nothing below: the cursor rests at the end of its last line.
    const up = height > 1 ? `\u001b[${height - 1}A` : "";
    const erase = height > 0 ? `\r${up}\u001b[0J` : "";
    sink.write(lines.join("\n"), { before: erase });
    height = lines.length;
  };
  return {
    show: (progress) => {
      if (nowMs() - drawnAtMs >= REDRAW_INTERVAL_MS) {
        drawnAtMs = nowMs();
        draw(format(progress, sink.columns).slice(0, Math.max(1, (sink.rows ?? ROWS_DEFAULT) - 1)));
      }
    },
    message: (text) => draw([text.slice(0, sink.columns - 1)]),
    clear: () => {
      if (height > 0) {
        draw([]);
      }
    },
  };
}

/** The last printed state. */
interface Printed {
  readonly place: string;
  readonly faults: readonly string[];
}

const NOTHING_PRINTED: Printed = { place: "", faults: [] };

function createPlainView(sink: TextSink, nowMs: Clock, timeLeftOf: (progress: Progress) => string): RunView {
  let told = NOTHING_PRINTED;
  let message = "";
  let hasEstimate = false;
  let reportedAtMs = Number.NEGATIVE_INFINITY;
  return {
    show: (progress) => {
      const { step, phase, awaitedRequest = "", faults } = progress;
      const now: Printed = { place: `${step} ${phase} ${awaitedRequest}`, faults };
      const timeLeft = timeLeftOf(progress);
      const update = describeChanges(told, now) ?? (timeLeft === "" || hasEstimate ? null : "");
      if (nowMs() - reportedAtMs >= (update === null ? PLAIN_LINE_INTERVAL_MS_MAX : PLAIN_LINE_INTERVAL_MS)) {
        told = now;
        hasEstimate ||= timeLeft !== "";
        reportedAtMs = nowMs();
        sink.write(`${formatStep(progress)}${timeLeft}${update ?? ""}\n`);
      }
    },
    message: (text) => {
      if (text !== message) {
        message = text;
        told = NOTHING_PRINTED;
        sink.write(`${text}\n`);
      }
    },
    clear: () => {},
  };
}

/** Describes the changes, printed after the step; null if none. Changes reverted within one interval are omitted. */
function describeChanges(before: Printed, now: Printed): string | null {
  const begun = now.faults.filter((fault) => !before.faults.includes(fault));
  const ended = before.faults.filter((fault) => !now.faults.includes(fault));
  if (before.place === now.place && begun.length + ended.length === 0) {
    return null;
  }
  const update = [...begun.map((fault) => `begins: ${fault}`), ...ended.map((fault) => `ends: ${fault}`)];
  return update.map((one) => ` · ${one}`).join("");
}
