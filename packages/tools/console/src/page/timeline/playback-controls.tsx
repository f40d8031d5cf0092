// The playground's controls: pause, step, speed, rewind and copy link.

import { useSignal } from "@preact/signals";
import type { TimeState } from "../../protocol/update.ts";
import { formatTime } from "../clients/format.ts";
import type { Model } from "../model.ts";
import { CopyLink } from "../session/copy-link.tsx";
import { isAtLimit } from "../session/time-limit.tsx";
import { shareOf, type TimeRange } from "./time-range.ts";

const SPEEDS = [0.1, 0.25, 0.5, 1, 2, 5, 10, 50];
const ARROW_MS = 100;
const PAGE_MS = 1_000;
/** Enough to tell two hashes apart. */
const HASH_CHARACTERS = 8;

interface TimeMachineProps {
  readonly model: Model;
  readonly timeRange: TimeRange;
}

export function PlaybackControls({ model, timeRange }: TimeMachineProps) {
  const speed = model.resumeSpeed;
  const time = model.time.value;
  if (time === null) {
    return null;
  }
  const isStopped = time.speed === 0;
  const wanted = isStopped ? speed.value : time.speed;
  const togglePlayback = (): void => {
    speed.value = wanted;
    model.send({ kind: "speed", speed: isStopped ? wanted : 0 });
  };
  const choose = (chosen: number): void => {
    speed.value = chosen;
    model.send({ kind: "speed", speed: chosen });
  };
  return (
    <div class="timeline-machine">
      <div class="timeline-buttons">
        <button type="button" class="timeline-play" disabled={isAtLimit(time)} onClick={togglePlayback}>
          {isStopped ? "▶ Play" : "❚❚ Pause"}
        </button>
        <button
          type="button"
          disabled={isAtLimit(time)}
          onClick={() => model.send({ kind: "step" })}
          title="To the next message that arrives"
        >
          Next message
        </button>
        <label>
          <span class="timeline-unseen">Speed</span>
          <select value={String(wanted)} onChange={({ currentTarget }) => choose(Number(currentTarget.value))}>
            {[...new Set([...SPEEDS, wanted])]
              .sort((a, b) => a - b)
              .map((one) => (
                <option key={one} value={String(one)}>
                  {one}×
                </option>
              ))}
          </select>
        </label>
        <output class="timeline-moment">{formatTime(time.atMs)}</output>
        {time.traceHash === null ? null : (
          <span class="timeline-hash" title="Hash of all messages so far: equal hashes mean equal histories">
            <span class="timeline-unseen">Fingerprint </span>
            <code>{time.traceHash.slice(0, HASH_CHARACTERS)}</code>
          </span>
        )}
        <CopyLink model={model} />
      </div>
      <Slider model={model} time={time} timeRange={timeRange} onTogglePlayback={togglePlayback} />
    </div>
  );
}

interface SliderProps extends TimeMachineProps {
  readonly time: TimeState;
  readonly onTogglePlayback: () => void;
}

function Slider({ model, time, timeRange, onTogglePlayback }: SliderProps) {
  /** The slider's position during a drag; null: it shows the current time. */
  const draggedMs = useSignal<number | null>(null);
  const atMs = draggedMs.value ?? time.atMs;
  const go = (toMs: number): void => {
    draggedMs.value = null;
    model.send({ kind: "go", atMs: Math.min(time.endMs, Math.max(0, toMs)) });
  };
  const press = (event: KeyboardEvent): void => {
    const act = keys({ ...time, onTogglePlayback, go })[event.key];
    if (act !== undefined) {
      event.preventDefault();
      act();
    }
  };
  return (
    <div class="timeline-slider" style={{ "--reach": `${100 * shareOf(time.endMs, timeRange)}%` }}>
      <input
        type="range"
        aria-label="Playback position"
        aria-valuetext={formatTime(atMs)}
        min={0}
        max={Math.max(1, time.endMs)}
        step="any"
        value={atMs}
        onInput={({ currentTarget }) => {
          draggedMs.value = currentTarget.valueAsNumber;
        }}
        onChange={({ currentTarget }) => go(currentTarget.valueAsNumber)}
        onKeyDown={press}
      />
    </div>
  );
}

interface Keyed extends Pick<TimeState, "atMs" | "endMs"> {
  readonly onTogglePlayback: () => void;
  readonly go: (toMs: number) => void;
}

function keys({ atMs, endMs, onTogglePlayback, go }: Keyed): Readonly<Record<string, () => void>> {
  return {
    " ": onTogglePlayback,
    ArrowLeft: () => go(atMs - ARROW_MS),
    ArrowDown: () => go(atMs - ARROW_MS),
    ArrowRight: () => go(atMs + ARROW_MS),
    ArrowUp: () => go(atMs + ARROW_MS),
    PageDown: () => go(atMs - PAGE_MS),
    PageUp: () => go(atMs + PAGE_MS),
    Home: () => go(0),
    End: () => go(endMs),
  };
}
