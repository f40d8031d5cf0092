// A client's last response: the result, the serving node and the path.

import { formatRoughMs } from "@kvorum/base";
import { type ClusterRegions, distinctNameOf } from "../../protocol/region-names.ts";
import type { Leg } from "../../protocol/update.ts";
import type { ActionRecord, History } from "../model.ts";
import { FailureMessage } from "../shell/failure-message.tsx";
import { type AnswerText, answerText } from "./answer-text.ts";

const MARKS: Readonly<Record<AnswerText["label"], string>> = {
  pending: "…",
  current: "✓",
  saved: "✓",
  stale: "◔",
  unknown: "?",
  lost: "✕",
  failed: "✕",
};

interface AnswerProps {
  readonly record: ActionRecord;
  readonly history: History;
  readonly cluster: ClusterRegions;
}

export function Answer({ record, history, cluster }: AnswerProps) {
  const { label, headline, value, warning, line } = answerText(record, history, cluster);
  const { act, ended, legs = [] } = record;
  return (
    <div class={`clients-answer clients-${label}`}>
      <p class="clients-headline">
        <span class="clients-mark" aria-hidden="true">
          {MARKS[label]}
        </span>{" "}
        {headline}
        {value === undefined ? null : (
          <>
            : <span class="clients-value">{value ?? <em>not found</em>}</span>
          </>
        )}{" "}
        {"region" in act ? (
          <small>
            {act.kind === "get" ? `${act.consistency}, ` : ""}in {distinctNameOf(cluster, act.region)}
            {"key" in act ? (
              <>
                , key <code>{act.key}</code>
              </>
            ) : null}
          </small>
        ) : null}
      </p>
      {warning === undefined ? null : (
        <p class="clients-warning">
          <strong>{warning.title}</strong> {warning.text}
        </p>
      )}
      {line === undefined ? null : <p>{line}</p>}
      {ended?.outcome.kind === "failed" ? <FailureMessage failure={ended.outcome} /> : null}
      {legs.length === 0 || ended === null ? null : (
        <Legs cluster={cluster} legs={legs} fromMs={ended.atMs - ended.tookMs} tookMs={ended.tookMs} />
      )}
    </div>
  );
}

interface LegsProps {
  readonly cluster: ClusterRegions;
  readonly legs: readonly Leg[];
  readonly fromMs: number;
  readonly tookMs: number;
}

/** Draws each leg at its position within the total duration. */
function Legs({ cluster, legs, fromMs, tookMs }: LegsProps) {
  const share = (durationMs: number): string => `${Math.min(100, (100 * durationMs) / Math.max(tookMs, 0.01))}%`;
  return (
    <ol class="clients-legs" aria-label="Path of the operation">
      {legs.map((leg) => (
        <li key={`${leg.sentAtMs} ${leg.from} ${leg.to} ${leg.what}`}>
          <span class="clients-leg-ends">
            {distinctNameOf(cluster, leg.from)} → {distinctNameOf(cluster, leg.to)}
          </span>
          <span class="clients-leg-what">{leg.what}</span>
          <span class="clients-leg-ms">{formatRoughMs(leg.arrivedAtMs - leg.sentAtMs)}</span>
          <span class="clients-leg-track" aria-hidden="true">
            <span style={{ marginLeft: share(leg.sentAtMs - fromMs), width: share(leg.arrivedAtMs - leg.sentAtMs) }} />
          </span>
        </li>
      ))}
    </ol>
  );
}
