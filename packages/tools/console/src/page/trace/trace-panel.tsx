// The list of the clients' writes, and the trace of the selected one.

import { formatMs, formatRoughMs } from "@kvorum/base";
import { regionClass, type SpaceTime, SpaceTimeDiagram } from "@kvorum/drawing";
import type { Topology } from "@kvorum/wan";
import { useSignal } from "@preact/signals";
import { useRef } from "preact/hooks";
import { type ClusterRegions, distinctNameOf } from "../../protocol/region-names.ts";
import type { UserAction } from "../../protocol/user-action.ts";
import { formatPlaces, formatTime } from "../clients/format.ts";
import type { Model } from "../model.ts";
import { tracesOf, type WriteTrace } from "./write-traces.ts";
import "./trace.css";

export function TracePanel({ model }: { readonly model: Model }) {
  /** Null: the latest write with a known trace. */
  const chosen = useSignal<number | null>(null);
  const world = model.world.value;
  const traces = tracesOf(model.history, model.events.value);
  const open =
    traces.find(({ record }) => record.id === chosen.value) ??
    traces.find(({ spaceTime }) => spaceTime !== null) ??
    null;
  return (
    <section class="trace">
      {traces.length === 0 ? (
        <p class="trace-note">
          No write yet. Write something as client A or B: its trace then appears here, from datacenter to datacenter.
        </p>
      ) : (
        <ul class="trace-list" aria-label="Writes, the latest first">
          {traces.map((trace) => (
            <li key={trace.record.id}>
              <button
                type="button"
                aria-pressed={trace === open}
                disabled={trace.spaceTime === null}
                onClick={() => {
                  chosen.value = trace.record.id;
                }}
              >
                <WriteName trace={trace} cluster={world?.topology ?? { regions: [] }} />
              </button>
            </li>
          ))}
        </ul>
      )}
      {open === null || open.spaceTime === null || world === null ? null : (
        <Diagram name={nameOf(open.record.act)} spaceTime={open.spaceTime} topology={world.topology} />
      )}
    </section>
  );
}

function WriteName({ trace, cluster }: { readonly trace: WriteTrace; readonly cluster: ClusterRegions }) {
  const { act, atMs } = trace.record;
  return (
    <>
      <strong>{nameOf(act)}</strong>
      <small>
        {formatTime(atMs)}
        {"region" in act ? `, from ${distinctNameOf(cluster, act.region)}` : ""}, {stateText(trace)}
      </small>
    </>
  );
}

function stateText({ record, spaceTime, label }: WriteTrace): string {
  switch (label) {
    case null:
      return "being saved…";
    case "saved":
      return `saved in ${formatRoughMs(record.ended?.tookMs ?? 0)}${spaceTime === null ? ", still replicating…" : ""}`;
    case "lost":
      return "acknowledged, then lost by a forced failover";
    case "failed":
      return "not saved";
    case "unknown":
      return "outcome unknown";
  }
}

/** Describes a write action. */
function nameOf(act: UserAction): string {
  switch (act.kind) {
    case "set":
      return `${act.key} = ${act.value}`;
    case "delete":
      return `${act.key} deleted`;
    case "enqueue":
      return `message ${act.value}`;
    default:
      return "";
  }
}

interface DiagramProps {
  readonly name: string;
  readonly spaceTime: SpaceTime;
  readonly topology: Topology;
}

/** A row per place fits the side panel. The diagram with the messages between them needs a dialog. */
function Diagram({ name, spaceTime, topology }: DiagramProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const isLarge = useSignal(false);
  const enlarge = (): void => {
    isLarge.value = true;
    dialog.current?.showModal();
  };
  return (
    <figure class="trace-diagram">
      <figcaption>
        <p>{formatPlaces(spaceTime.sentence, topology)}</p>
      </figcaption>
      <Waterfall name={name} spaceTime={spaceTime} topology={topology} />
      <button type="button" onClick={enlarge}>
        Sequence diagram
      </button>
      <Glossary />
      <dialog
        ref={dialog}
        aria-label={name}
        onClose={() => {
          isLarge.value = false;
        }}
      >
        <form method="dialog">
          <strong>{name}</strong>
          <button type="submit">Close</button>
        </form>
        {isLarge.value ? (
          <>
            <SpaceTimeDiagram name={`Full trace of ${name}`} spaceTime={spaceTime} path={null} />
            <Glossary />
          </>
        ) : null}
      </dialog>
    </figure>
  );
}

/** Each place's steps on one time axis, which begins when the write was sent. */
function Waterfall({ name, spaceTime: { places, steps }, topology: { regions } }: DiagramProps) {
  const times = steps.map(({ atMs }) => atMs);
  const fromMs = Math.min(...times);
  const spanMs = Math.max(...times) - fromMs;
  const percent = (atMs: number): string => `${(100 * (atMs - fromMs)) / (spanMs || 1)}%`;
  return (
    <section class="trace-waterfall" aria-label={`Trace of ${name}`}>
      <p class="trace-axis" aria-hidden="true">
        <span>0</span> <span>{formatMs(spanMs)}</span>
      </p>
      {places.map((place) => {
        const own = steps.filter((step) => step.place === place).toSorted((a, b) => a.atMs - b.atMs);
        const region = regions.find(({ datacenters }) => datacenters.some((one) => one === place))?.region;
        return (
          <div key={place} class={region === undefined ? "part-0" : regionClass(regions, region)}>
            <strong class="trace-place">{formatPlaces(place, { regions })}</strong>
            <span class="trace-track" aria-hidden="true">
              <span class="trace-bar" style={{ width: percent(own.at(-1)?.atMs ?? fromMs) }} />
              {own.map(({ what, atMs }) => (
                <span key={what} class="trace-dot" style={{ left: percent(atMs) }} />
              ))}
            </span>
            <p class="trace-steps">
              {own.length === 0 ? "has not reported this write" : null}
              {own.map(({ what, atMs }) => (
                <span key={what}>
                  {what} <b>{formatMs(atMs - fromMs)}</b>{" "}
                </span>
              ))}
            </p>
          </div>
        );
      })}
    </section>
  );
}

/** The diagram's step labels and their meanings, in order. */
const WORDS: readonly (readonly [word: string, means: string])[] = [
  ["appended", "the leader added it to its log"],
  ["flushed", "it is on disk there"],
  ["committed", "a majority of voters has it on disk"],
  ["acknowledged", "the client received the response"],
  ["received", "it arrived from another region"],
  ["applied", "it is visible to reads there"],
];

function Glossary() {
  return (
    <dl class="trace-words">
      {WORDS.map(([word, means]) => (
        <div key={word}>
          <dt>{word}</dt> <dd>{means}</dd>
        </div>
      ))}
    </dl>
  );
}
