// Output of `kvorum sim` for one seed or many; detailed only for failures.
import { formatMs } from "@kvorum/base";
import { countFaults, type RunOutcome } from "@kvorum/fault-search";
import type { Corpus, SeedSummary } from "@kvorum/fault-search/corpus";
import type { ExitCode } from "../../frame/cli-context.ts";
import type { Paint } from "../../output/paint.ts";
import { formatTable } from "../../output/table.ts";

export interface SimReport {
  readonly document: object;
  readonly text: string;
  readonly exitCode: ExitCode;
}

export interface ReportOptions {
  readonly paint: Paint;
  /** Of the code that ran the seeds. */
  readonly commit: string;
}

/** The simulator's own exit codes, so that scripts can tell a safety violation from a liveness failure. */
const EXIT_CODES = { ok: 0, wrong: 129, stuck: 128, crashed: 127 } as const satisfies Record<RunOutcome, ExitCode>;

/** A line, or a failure with its last events. */
export function reportSeed(seed: SeedSummary, options: ReportOptions): SimReport {
  return {
    document: { ...seed, faultsByKind: countFaults(seed.probes), lastEvents: undefined },
    text: textOf(seed, options),
    exitCode: EXIT_CODES[seed.outcome],
  };
}

/** Every failure and a line for all. The exit code is that of the worst failure, or 1 for probes that were missed. */
export function reportCorpus(corpus: Corpus, probesMissed: readonly string[], options: ReportOptions): SimReport {
  const { runs, operations, wallMs, probes, traceHash } = corpus;
  const virtualMs = corpus.virtualUs / 1000;
  const failures = corpus.failed.map((seed) => reportSeed(seed, options));
  const failed = failures.map(({ document }) => ({ ...document, probes: undefined }));
  const ok = failures.length === 0 && probesMissed.length === 0;
  const missed = probesMissed.length === 0 ? "" : `never reached: ${probesMissed.join(", ")}\n`;
  const totals = `${runs} seeds, ${failures.length} failed, ${operations} operations; ${speedText(virtualMs, wallMs)}`;
  const worst = failures.map(({ exitCode }) => exitCode).toSorted((a, b) => b - a)[0];
  return {
    document: {
      ok,
      runs,
      failed,
      probesMissed,
      virtualMs,
      wallMs,
      probes,
      faultsByKind: countFaults(probes),
      operations,
      traceHash,
    },
    text: `${failures.map(({ text }) => text).join("\n")}${faultTable(probes, options.paint)}${missed}${totals}; trace ${traceHash}\n`,
    exitCode: worst ?? (ok ? 0 : 1),
  };
}

function textOf(seed: SeedSummary, { paint, commit }: ReportOptions): string {
  const { topology, failure, traceHash, operations, faults, virtualMs, wallMs, replay } = seed;
  const totals = `${operations} operations, ${faults} faults; ${speedText(virtualMs, wallMs)}`;
  if (failure === null) {
    return `${faultTable(seed.probes, paint)}${paint.good("✓")} seed ${seed.seed} (${topology}): ${totals}; trace ${traceHash}\n`;
  }
  const rows = seed.lastEvents.map(({ atMs, who, what, detail }) => [atMs.toFixed(3), who, what, detail]);
  const columns = [
    { title: "ms", align: "right" },
    { title: "who", align: "left" },
    { title: "what", align: "left" },
    { title: "detail", align: "left" },
  ] as const;
  return [
    `${paint.bad("✗")} ${failure}\n`,
    `  ${topology}; ${totals}; trace ${traceHash}; commit ${commit}\n`,
    `  the last events:\n${formatTable(columns, rows, paint)}`,
    `  replay: ${replay}\n`,
  ].join("");
}

function faultTable(probes: Corpus["probes"], paint: Paint): string {
  const columns = [
    { title: "fault", align: "left" },
    { title: "injected", align: "right" },
    { title: "skipped", align: "right" },
  ] as const;
  return formatTable(
    columns,
    countFaults(probes).map(({ kind, injected, skipped }) => [kind, `${injected}`, `${skipped}`]),
    paint,
  );
}

function speedText(virtualMs: number, wallMs: number): string {
  const ratio = Math.round(virtualMs / Math.max(wallMs, 1));
  return `${formatMs(virtualMs)} of virtual time in ${(wallMs / 1000).toFixed(2)} s: ${ratio}x`;
}
