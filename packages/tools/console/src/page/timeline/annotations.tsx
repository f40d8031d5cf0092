// Draws faults, elections and failovers behind the charts. Their text takes one line, however many there are.
import { counted } from "@kvorum/base";
import { useComputed } from "@preact/signals";
import { formatPlaces, formatTime } from "../clients/format.ts";
import type { Model } from "../model.ts";
import { type Annotation, annotationsOf } from "./annotations.ts";
import { shareOf, type TimeRange } from "./time-range.ts";

interface AnnotationsProps {
  readonly model: Model;
  readonly timeRange: TimeRange;
}

export function Annotations({ model, timeRange }: AnnotationsProps) {
  const all = useComputed(() => annotationsOf(model.events.value)).value;
  const seen = all.filter(({ toMs }) => toMs === null || toMs >= timeRange.fromMs);
  const regions = model.world.value?.topology.regions ?? [];
  const nowMs = model.time.value?.atMs ?? 0;
  const percent = (atMs: number): string => `${100 * shareOf(atMs, timeRange)}%`;
  const keyOf = ({ fromMs, description }: Annotation): string => `${fromMs} ${description}`;
  const mark = (one: Annotation) => (
    <span
      key={keyOf(one)}
      class={`timeline-${one.kind}`}
      style={{ left: percent(one.fromMs), right: `calc(100% - ${percent(one.toMs ?? nowMs)})` }}
    />
  );
  const line = ({ kind, fromMs, toMs, description }: Annotation) => (
    <>
      <span class={`timeline-key timeline-${kind}`} aria-hidden="true" /> {formatTime(fromMs)}
      {toMs === null || toMs === fromMs ? "" : ` to ${formatTime(toMs)}`} {formatPlaces(description, { regions })}
    </>
  );
  const [latest, ...earlier] = seen.toReversed();
  return (
    <>
      <div class="timeline-behind timeline-bands" aria-hidden="true">
        {seen.filter(({ kind }) => kind === "fault").map(mark)}
      </div>
      <div class="timeline-behind" aria-hidden="true">
        {seen.filter(({ kind }) => kind !== "fault").map(mark)}
        <span class="timeline-now" style={{ left: percent(nowMs) }} />
      </div>
      {latest === undefined ? null : (
        <details class="timeline-events">
          <summary>
            {counted(seen.length, "event")}, latest: {line(latest)}
          </summary>
          <ul aria-label="Faults, elections and failovers">
            {[latest, ...earlier].map((one) => (
              <li key={keyOf(one)}>{line(one)}</li>
            ))}
          </ul>
        </details>
      )}
    </>
  );
}
