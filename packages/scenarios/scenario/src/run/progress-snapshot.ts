// The results of a run so far, for one progress report.
import type { RunRecorder } from "../recording/run-recorder.ts";
import type { RunPlan } from "../run-plan.ts";
import type { Timeline } from "../timeline/timeline.ts";
import type { Participants } from "./participants.ts";
import { liveRegionOf, type Progress } from "./progress.ts";

interface RunParts {
  readonly plan: RunPlan;
  readonly recorder: RunRecorder;
  readonly participants: Participants;
  readonly timeline: Timeline;
}

/** @param nowMs on the clock of the load */
export function snapshotOf(run: RunParts, nowMs: number): Omit<Progress, "step" | "fraction"> {
  const { recorder, participants, timeline } = run;
  const loadMs = recorder.findLoadMs(nowMs);
  const script = participants.script?.pollProgress();
  return {
    phase: loadMs === null ? "" : phaseNameAt(loadMs, run),
    loadMs: loadMs ?? 0,
    acknowledgedWrites: participants.writes.count,
    awaitedRequest: script?.awaitedRequest,
    faults: timeline.active,
    regions: recorder.regions.map((own) => {
      const shown = own.succeeded + own.failed > 0 ? own : (script?.provisional.get(own.region) ?? own);
      return liveRegionOf(shown, recorder.seriesOf(own.region).ended.livePoints);
    }),
  };
}

function phaseNameAt(loadMs: number, { plan, participants }: RunParts): string {
  return participants.script !== null && loadMs > plan.totalMs
    ? "waiting for the script to finish"
    : (plan.phases.findLast(({ fromMs }) => fromMs <= loadMs)?.name ?? "");
}
