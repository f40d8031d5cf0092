// A client's last response: the result, the serving node and the path.

import { formatRoughMs } from "@kvorum/base";
import { placeOf } from "@kvorum/wan";
import type { Leg } from "../../protocol/update.ts";
import type { ActionRecord } from "../model.ts";
import { answerText } from "./answer-text.ts";

const MARKS = { waiting: "…", good: "✓", old: "◔", failed: "✕" } as const;

export function Answer({ record }: { readonly record: ActionRecord }) {
  const { severity, headline, value, lines, missed } = answerText(record);
  const outcome = record.ended?.outcome;
  const legs = outcome?.kind === "written" || outcome?.kind === "read" ? outcome.legs : [];
  return (
    <div class={`clients-answer clients-${severity}`}>
      <p class="clients-headline">
        <span class="clients-mark" aria-hidden="true">
          {MARKS[severity]}
        </span>{" "}
        {headline}
        {value === undefined ? null : (
          <>
            : <span class="clients-value">{value ?? <em>not found</em>}</span>
          </>
        )}
      </p>
      {missed === null ? null : (
        <p class="clients-missed">
          <strong>Stale read.</strong> {missed}
        </p>
      )}
      {lines.map((line) => (
        <p key={line}>{line}</p>
      ))}
      {legs.length === 0 || record.ended === null ? null : (
        <Legs legs={legs} fromMs={record.atMs} tookMs={record.ended.atMs - record.atMs} />
      )}
    </div>
  );
}

interface LegsProps {
  readonly legs: readonly Leg[];
  readonly fromMs: number;
  readonly tookMs: number;
}

/** Draws each leg at its position within the total duration. */
function Legs({ legs, fromMs, tookMs }: LegsProps) {
  const share = (durationMs: number): string => `${Math.min(100, (100 * durationMs) / Math.max(tookMs, 0.01))}%`;
  return (
    <ol class="clients-legs" aria-label="Path of the operation">
      {legs.map((leg) => (
        <li key={`${leg.sentAtMs} ${leg.from} ${leg.to} ${leg.what}`}>
          <span class="clients-leg-ends">
            {placeOf(leg.from)} → {placeOf(leg.to)}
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
