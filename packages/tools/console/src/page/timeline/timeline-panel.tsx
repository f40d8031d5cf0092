// Charts and events on one time axis, with the playback controls in the playground.

import { formatRoughMs } from "@kvorum/base";
import { regionClass } from "@kvorum/drawing";
import { effect, type ReadonlySignal, useComputed, useSignal } from "@preact/signals";
import { useEffect, useMemo } from "preact/hooks";
import { LAG_SHOWN_MS } from "../../protocol/limits.ts";
import { formatTime } from "../clients/format.ts";
import type { Model } from "../model.ts";
import { Annotations } from "./annotations.tsx";
import { type Curves, downsample, lagCurves, latencyCurves } from "./curves.ts";
import { CurvesChart } from "./curves-chart.tsx";
import { PlaybackControls } from "./playback-controls.tsx";
import { reachOf, type TimeRange, timeRangeTo } from "./time-range.ts";
import "./timeline.css";

/** Numbers that change more often cannot be read. */
const REDRAWN_MS_MIN = 250;
/** More rows are impractical with a screen reader. */
const TABLE_ROWS_MAX = 40;

export function TimelinePanel({ model }: { readonly model: Model }) {
  const isVirtual = useComputed(() => model.time.value?.isVirtual ?? false);
  const reachMs = useComputed(() => (model.time.value === null ? null : reachOf(model.time.value)));
  if (reachMs.value === null) {
    return null;
  }
  const timeRange = timeRangeTo(reachMs.value, { isVirtual: isVirtual.value });
  return (
    <section class="timeline" aria-labelledby="timeline-title">
      <h2 id="timeline-title">Timeline</h2>
      {isVirtual.value ? <PlaybackControls model={model} timeRange={timeRange} /> : null}
      <Plots model={model} timeRange={timeRange} />
    </section>
  );
}

interface PlotsProps {
  readonly model: Model;
  readonly timeRange: TimeRange;
}

function Plots({ model, timeRange }: PlotsProps) {
  const samples = useThrottled(model.samples, REDRAWN_MS_MIN).value;
  const regions = model.world.value?.topology.regions ?? [];
  const { lags, latencies } = useMemo(() => {
    const shown = samples.filter(({ atMs }) => atMs >= timeRange.fromMs);
    return { lags: lagCurves(shown, { regions }), latencies: latencyCurves(shown, { regions }) };
  }, [samples, regions, timeRange.fromMs]);
  // A running scenario brings its own traffic.
  const isRunning = useComputed(() => (model.scene.value?.run?.step ?? "done") !== "done").value;
  const colorClassOf = (region: string): string => regionClass(regions, region);
  return (
    <>
      <div class="timeline-plots">
        <Annotations model={model} timeRange={timeRange} />
        <CurvesChart
          title="Replication lag by region"
          legendAgeMsMax={LAG_SHOWN_MS}
          data={lags}
          timeRange={timeRange}
          colorClassOf={colorClassOf}
        />
        <CurvesChart
          title="Read and write latency"
          data={latencies}
          timeRange={timeRange}
          colorClassOf={colorClassOf}
        />
        {samples.at(-1)?.hasWrites !== false || isRunning ? null : (
          <p class="timeline-empty">
            Nothing was written {model.world.value?.mode === "live" ? "since the console started" : "yet"}.
          </p>
        )}
      </div>
      <div class="timeline-footer">
        <AsTable lags={lags} latencies={latencies} />
        <button type="button" disabled={isRunning} onClick={() => model.act({ kind: "traffic" })}>
          Start light traffic
        </button>
      </div>
    </>
  );
}

/** The charts as tables, rendered on demand. */
function AsTable({ lags, latencies }: { readonly lags: Curves; readonly latencies: Curves }) {
  const isOpen = useSignal(false);
  return (
    <details
      class="timeline-table"
      onToggle={({ currentTarget }) => {
        isOpen.value = currentTarget.open;
      }}
    >
      <summary>The charts as tables</summary>
      {isOpen.value ? (
        <>
          <CurvesTable title="Replication lag by region" curves={downsample(lags, TABLE_ROWS_MAX)} />
          <CurvesTable title="Read and write latency" curves={downsample(latencies, TABLE_ROWS_MAX)} />
        </>
      ) : null}
    </details>
  );
}

function CurvesTable({ title, curves: { atMs, curves } }: { readonly title: string; readonly curves: Curves }) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reached with the keyboard
    <section class="timeline-scroll" tabIndex={0} aria-label={title}>
      <table>
        <caption>{title}</caption>
        <thead>
          <tr>
            <th scope="col">At</th>
            {curves.map(({ id, name }) => (
              <th scope="col" key={id}>
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {atMs.map((moment, i) => (
            <tr key={moment}>
              <th scope="row">{formatTime(moment)}</th>
              {curves.map(({ id, valuesMs }) => (
                <td key={id}>{formatOptional(valuesMs[i])}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

function formatOptional(valueMs: number | null | undefined): string {
  return valueMs === null || valueMs === undefined ? "–" : formatRoughMs(valueMs);
}

/** Throttles a signal to a rate that can be read. */
function useThrottled<T>(source: ReadonlySignal<T>, everyMs: number): ReadonlySignal<T> {
  const throttled = useSignal(source.peek());
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const take = (): void => {
      timer = undefined;
      throttled.value = source.peek();
    };
    const end = effect(() => {
      if (source.value !== throttled.peek()) {
        timer ??= setTimeout(take, everyMs);
      }
    });
    return () => {
      end();
      clearTimeout(timer);
    };
  }, [source, throttled, everyMs]);
  return throttled;
}
