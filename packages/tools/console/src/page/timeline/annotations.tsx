// Draws faults, elections and failovers above and behind the charts.
import { counted } from "@kvorum/base";
import { useComputed } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { formatPlaces, formatTime } from "../clients/format.ts";
import type { Model } from "../model.ts";
import { type Band, bandsOf, LABEL_SHARE, marksOf } from "./annotations.ts";
import { shareOf, type TimeRange } from "./time-range.ts";

/** More would displace the curves. A fault without a lane still has its band behind them. */
const LANES_MAX = 3;
const LANE_HEIGHT_REM = 1.2;

interface AnnotationsProps {
  readonly model: Model;
  readonly timeRange: TimeRange;
}

export function Annotations({ model, timeRange }: AnnotationsProps) {
  const events = model.events.value;
  const bands = useMemo(() => bandsOf(events, timeRange), [events, timeRange.fromMs, timeRange.toMs]);
  const regions = model.world.value?.topology.regions ?? [];
  const marks = useComputed(() => marksOf(model.events.value)).value;
  const nowMs = model.time.value?.atMs ?? 0;
  const seen = bands.filter(({ toMs }) => toMs === null || toMs >= timeRange.fromMs);
  const lanes = Math.min(LANES_MAX, Math.max(0, ...seen.map(({ lane }) => lane + 1)));
  const unlabelled = seen.filter(({ lane }) => lane >= LANES_MAX);
  const percent = (atMs: number): string => `${100 * shareOf(atMs, timeRange)}%`;
  const extent = ({ fromMs, toMs }: Band) => ({
    left: percent(fromMs),
    width: `${100 * (shareOf(toMs ?? nowMs, timeRange) - shareOf(fromMs, timeRange))}%`,
  });
  return (
    <>
      <div class="timeline-behind" aria-hidden="true">
        {seen.map((band) => (
          <span key={band.id} class="timeline-band" style={extent(band)} />
        ))}
        {marks
          .filter(({ atMs }) => atMs >= timeRange.fromMs)
          .map(({ atMs, kind }) => (
            <span key={`${kind} ${atMs}`} class={`timeline-mark timeline-${kind}`} style={{ left: percent(atMs) }} />
          ))}
        <span class="timeline-now" style={{ left: percent(nowMs) }} />
      </div>
      <ul
        class="timeline-lanes"
        aria-label="Faults"
        style={{ height: `${lanes * LANE_HEIGHT_REM}rem` }}
        hidden={lanes === 0}
      >
        {seen
          .filter(({ lane }) => lane < LANES_MAX)
          .map((band) => (
            <li
              key={band.id}
              title={formatPlaces(band.description, { regions })}
              style={{ ...extent(band), top: `${band.lane * LANE_HEIGHT_REM}rem` }}
            >
              <span class={shareOf(band.fromMs, timeRange) > 1 - LABEL_SHARE ? "timeline-at-end" : ""}>
                {formatPlaces(band.description, { regions })}
              </span>
              <span class="timeline-unseen">
                , from {formatTime(band.fromMs)} {band.toMs === null ? "on" : `to ${formatTime(band.toMs)}`}
              </span>
            </li>
          ))}
      </ul>
      {unlabelled.length === 0 ? null : (
        <p
          class="timeline-marks"
          title={unlabelled.map((band) => formatPlaces(band.description, { regions })).join("\n")}
        >
          and {counted(unlabelled.length, "more fault")}
        </p>
      )}
      <ul class="timeline-marks" aria-label="Elections and new primary regions" hidden={marks.length === 0}>
        {marks.slice(-3).map(({ atMs, kind, description }) => (
          <li key={`${kind} ${atMs}`}>
            <span class={`timeline-key timeline-${kind}`} aria-hidden="true" /> {formatTime(atMs)} {description}
          </li>
        ))}
      </ul>
    </>
  );
}
