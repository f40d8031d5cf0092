// A scenario run: start and stop, progress, and the result of each expectation.

import { formatCount } from "@kvorum/base";
import { checkTitle } from "@kvorum/report/check-title";
import type { Check, RunStep } from "@kvorum/scenario";
import type { SceneRun } from "../../protocol/scene.ts";
import { healCluster, healingActions } from "../lessons/heal-cluster.ts";
import type { Model } from "../model.ts";
import { PausedNote } from "../timeline/paused-note.tsx";

const STEPS: Readonly<Record<RunStep, string>> = {
  links: "measuring the links",
  clients: "starting the clients",
  load: "running the workload",
  rest: "waiting for the replicas to converge",
  collect: "collecting results",
  done: "done",
};

/** The position prefix of a scenario error message. */
const PLACE = /^scenario:(\d+):\d+: /gm;

const OUTCOMES = {
  holds: { mark: "✓", word: "passed" },
  failed: { mark: "✕", word: "failed" },
  not_judged: { mark: "?", word: "inconclusive" },
} as const;

export function RunView({ model, canRun }: { readonly model: Model; readonly canRun: boolean }) {
  const scene = model.scene.value;
  const run = scene?.run ?? null;
  const last = model.records.value.findLast(({ act }) => act.kind === "run");
  const isRunning = last !== undefined && last.ended === null;
  // The playground starts a new cluster for it.
  const isLive = model.world.value?.mode === "live";
  const isBroken = isLive && scene !== null && !isRunning && healingActions(scene).length > 0;
  const refusal = last?.ended?.outcome.kind === "failed" ? last.ended.outcome.message : null;
  return (
    <>
      <div class="scenarios-buttons">
        <button type="submit" disabled={!canRun || isRunning || isBroken}>
          Run
        </button>
        <button type="button" disabled={!isRunning} onClick={() => model.act({ kind: "stop_run" })}>
          Stop
        </button>
        {isRunning && (model.time.value?.speed ?? 0) > 0 && model.time.value?.isVirtual ? (
          <span>You can raise the speed on the timeline.</span>
        ) : null}
      </div>
      {isRunning ? <PausedNote model={model} /> : null}
      {isBroken ? (
        <p>
          A scenario needs a healthy cluster, and faults are active.{" "}
          <button type="button" onClick={() => healCluster(model)}>
            Heal the cluster
          </button>
        </p>
      ) : null}
      {refusal === null ? null : (
        <pre class="scenarios-refusal" role="alert">
          {refusal.replace(PLACE, "Line $1: ")}
        </pre>
      )}
      {run?.warnings?.map((warning) => (
        <p key={warning} role="alert">
          <strong>{warning}</strong>
        </p>
      ))}
      {run === null || refusal !== null ? null : <Progress run={run} />}
      {refusal !== null || run === null || run.failure === null ? null : (
        <pre class="scenarios-refusal">{run.failure}</pre>
      )}
      {run === null || run.checks.length === 0 ? null : <Checks checks={run.checks} />}
    </>
  );
}

function Progress({ run: { title, step, phase, fraction } }: { readonly run: SceneRun }) {
  return (
    <div class="scenarios-progress">
      <p>
        <strong>{title}</strong>: {STEPS[step]}
        {step === "load" ? `, phase “${phase}”` : ""}
      </p>
      {step === "done" ? null : <progress aria-label="Scenario progress" max={1} value={fraction} />}
    </div>
  );
}

function Checks({ checks }: { readonly checks: readonly Check[] }) {
  const holding = checks.filter((check) => outcomeOf(check) === "holds").length;
  return (
    <section aria-label="Expectations">
      <h2>
        {holding} of {formatCount(checks.length, "expectation")} passed
      </h2>
      <ul class="scenarios-checks">
        {checks.toSorted(byOutcome).map((check) => {
          const { mark, word } = OUTCOMES[outcomeOf(check)];
          return (
            <li key={check.name} class={`scenarios-${outcomeOf(check)}`}>
              <span class="scenarios-outcome">
                <span aria-hidden="true">{mark}</span> {word}
              </span>
              <span>{checkTitle(check.name)}</span>
              <small>{check.detail}</small>
            </li>
          );
        })}
      </ul>
    </section>
  );
}

/** Failed checks come first. */
function byOutcome(a: Check, b: Check): number {
  const order = ["failed", "not_judged", "holds"];
  return order.indexOf(outcomeOf(a)) - order.indexOf(outcomeOf(b));
}

/** Duplicated from @kvorum/scenario, since importing it would load the runner into the page. */
function outcomeOf({ ok, notJudged }: Check): keyof typeof OUTCOMES {
  return ok ? (notJudged === undefined ? "holds" : "not_judged") : "failed";
}
