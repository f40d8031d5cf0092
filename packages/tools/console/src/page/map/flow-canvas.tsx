// Animates the messages in flight. It draws only while something moves.
import type { Arc } from "@kvorum/drawing";
import { effect } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import type { Flow, FlowKind } from "../../protocol/update.ts";
import type { Model } from "../model.ts";
import { ClusterClock } from "./cluster-clock.ts";
import { type DotStyle, drawDots } from "./draw-dots.ts";
import { findPath } from "./find-path.ts";
import { FlowField } from "./flow-field.ts";
import { FLOW_STYLES } from "./flow-kinds.ts";
import type { MapLayout } from "./map-layout.ts";

interface FlowCanvasProps {
  readonly model: Model;
  readonly layout: MapLayout;
  readonly hidden: ReadonlySet<FlowKind>;
}

export function FlowCanvas({ model, layout, hidden }: FlowCanvasProps) {
  const canvas = useRef<HTMLCanvasElement>(null);
  useEffect(() => {
    const context = canvas.current?.getContext("2d") ?? null;
    return context === null ? undefined : animate({ context, model, layout, hidden });
  }, [model, layout, hidden]);
  return <canvas ref={canvas} class="map-flows" />;
}

interface Animation {
  readonly context: CanvasRenderingContext2D;
  readonly model: Model;
  readonly layout: MapLayout;
  readonly hidden: ReadonlySet<FlowKind>;
}

/** @returns a function that stops the animation */
function animate({ context, model, layout, hidden }: Animation): () => void {
  const field = new FlowField();
  const clock = new ClusterClock();
  const { canvas } = context;
  const density = Math.min(2, window.devicePixelRatio);
  canvas.width = layout.width * density;
  canvas.height = layout.height * density;
  const ways = cacheArcs(layout);
  let frame: number | null = null;
  let drawnAtMs = 0;
  /** Received but not drawn yet: by the next frame the clock is updated too. */
  let waiting: Flow[] = [];
  const draw = (pageMs: number): void => {
    const now = { atMs: clock.at(pageMs), isRunning: clock.isRunning };
    field.advance(now, pageMs - drawnAtMs);
    if (waiting.length > 0) {
      field.take(waiting, now);
      waiting = [];
    }
    drawnAtMs = pageMs;
    context.setTransform(density, 0, 0, density, 0, 0);
    context.clearRect(0, 0, layout.width, layout.height);
    drawDots(context, field.dots, dotStyles(canvas), ways);
    frame = field.dots.length > 0 && clock.isRunning ? requestAnimationFrame(draw) : null;
  };
  const wake = (): void => {
    if (frame === null) {
      drawnAtMs = performance.now();
      frame = requestAnimationFrame(draw);
    }
  };
  const endWorld = effect(() => {
    if (model.world.value !== null) {
      clock.restart();
      field.clear();
    }
  });
  const endTime = effect(() => {
    const time = model.time.value;
    if (time !== null) {
      clock.sync(time, performance.now());
      wake();
    }
  });
  const endFlows = model.onFlows((flows) => {
    // A hidden page does not draw, and would show the whole backlog when it becomes visible.
    if (!document.hidden) {
      waiting.push(...flows.filter(({ kind }) => !hidden.has(kind)));
      wake();
    }
  });
  return () => {
    endWorld();
    endTime();
    endFlows();
    cancelAnimationFrame(frame ?? 0);
  };
}

function cacheArcs(layout: MapLayout): (from: string, to: string) => Arc | null {
  const known = new Map<string, Arc | null>();
  return (from, to) => {
    const key = `${from} ${to}`;
    return known.getOrInsertComputed(key, () => findPath(layout, from, to));
  };
}

/** Colours come from the style sheet, which handles dark mode. */
function dotStyles(canvas: HTMLCanvasElement): readonly DotStyle[] {
  const style = getComputedStyle(canvas);
  return FLOW_STYLES.map(({ kinds, color }) => ({ kinds, color: style.getPropertyValue(color) }));
}
