// kvorum run SCENARIO… --on sim --seeds A..B: runs scenarios under many seeds, and reports the worst seed of each.

import { statSync } from "node:fs";
import { appendFile } from "node:fs/promises";
import { availableParallelism } from "node:os";
import { join, relative, resolve } from "node:path";
import { counted, escapeControls, formatRoughMs, KvorumError } from "@kvorum/base";
import { loadTopology } from "@kvorum/cluster";
import type { SeedRange } from "@kvorum/fault-search/corpus";
import { checkTitle } from "@kvorum/report/check-title";
import type { Column } from "@kvorum/report/table";
import { requireOutputDirectory, writeOutputFile } from "@kvorum/runtime/files";
import {
  answerOf,
  formatSeedRange,
  paragraphText,
  type Report,
  type SeedSummary,
  seedExceptionLines,
  summarizeSeeds,
  withVerdicts,
  worstVerdict,
  writeReport,
} from "@kvorum/scenario";
import { loadOnTopology } from "@kvorum/scenario/loading";
import { parseSettings } from "@kvorum/scenario/settings";
import { importScripts } from "@kvorum/scripts";
import { describeRoundTrips } from "@kvorum/wan";
import type { CliContext } from "../../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runInterruptible } from "../../frame/run-command.ts";
import { WorkerPool } from "../../frame/worker-pool.ts";
import { SCENARIO_RUNS_MAX, SCENARIO_SEEDS_MAX } from "../../limits.ts";
import { formatTable } from "../../output/table.ts";
import { bestCaseLine } from "./best-case-line.ts";
import { SEEDS_FILE } from "./old-reports.ts";
import type { SeedTask } from "./seed-worker.ts";

export interface SeedsOptions extends OutputOptions {
  /** Absolute paths of the scenario files, one at least. */
  readonly files: readonly string[];
  /** For each file, the command that runs it, without a clock and a seed. */
  readonly commands: readonly string[];
  /** Replaces the regions of built-in scenarios. */
  readonly topology?: string | undefined;
  /** Settings to replace, each as PATH=VALUE. */
  readonly set?: readonly string[] | undefined;
  readonly seeds: SeedRange;
  readonly strict?: boolean;
  /** The report directory of one scenario, or the parent directory for several. */
  readonly out?: string | undefined;
}

/** The result of one scenario. */
interface SeedsFound {
  readonly summary: SeedSummary;
  /** Of the worst seed. */
  readonly html: string;
  /** What its report says first, and whether its numbers are estimates. */
  readonly lead: readonly string[];
  /** Empty, or a line. */
  readonly bestCase: string;
}

export async function runSeedsCommand(context: CliContext, options: SeedsOptions): Promise<void> {
  await runInterruptible(context, options, async ({ signal }) => {
    requireOutputDirectory(resolve(context.directory, options.out ?? "reports"));
    const topology = options.topology === undefined ? undefined : loadTopology(context.directory, options.topology);
    for (const file of options.files) {
      refusePipe(file, "--seeds");
      if (topology !== undefined) {
        // Refuses a scenario before any other has run. The results of several scenarios do not show their notes.
        const { scenario, mapping } = await loadOnTopology(file, importScripts, topology);
        for (const note of options.files.length > 1 ? (mapping?.notes ?? []) : []) {
          context.stderr.write(`${scenario.name}: ${note}\n`);
        }
      }
    }
    const seeds = seedsFor(options.files.length, options.seeds);
    const overrides = parseSettings(options.set ?? []);
    const tasks = options.files.flatMap((file, i) =>
      seeds.map(
        (seed): SeedTask => ({
          file,
          topology,
          overrides,
          seed,
          command: `${options.commands[i]} --on sim --seed ${seed}`,
        }),
      ),
    );
    const startedAtMs = performance.now();
    const found = new ScenarioResults(context, { ...options, seeds: seeds.length });
    await using pool = new WorkerPool<SeedTask, Report>({
      module: new URL("./seed-worker.ts", import.meta.url),
      workersMax: availableParallelism(),
    });
    await pool.run({
      tasks,
      signal,
      describe: ({ file, seed }) => `${file}, seed ${seed}`,
      onResult: async (task, report) => {
        await found.take(task, withVerdicts(report, { isStrict: options.strict === true }));
        context.progress.show(`running ${tasks.length} seeds`, found.ended / tasks.length);
      },
    });
    context.progress.clear();
    return describe(context, {
      found: await found.all(),
      wallMs: Math.round(performance.now() - startedAtMs),
      runs: found.ended,
      runsPlanned: tasks.length,
    });
  });
}

/** Lists the seeds of a range, each of which runs `points` times. @throws KvorumError invalid_argument — too many runs */
export function seedsFor(points: number, { first, last }: SeedRange): readonly number[] {
  const count = last - first + 1;
  if (count > SCENARIO_SEEDS_MAX || points * count > SCENARIO_RUNS_MAX) {
    throw new KvorumError(
      "invalid_argument",
      `--seeds ${first}..${last} asks for ${points} × ${count} runs; the limits are ${SCENARIO_SEEDS_MAX} seeds and ${SCENARIO_RUNS_MAX} runs`,
      { remedy: "use fewer seeds or points, or split the range over several commands" },
    );
  }
  return Array.from({ length: count }, (_, i) => first + i);
}

/** Every worker reads the scenario, but a pipe can be read only once. */
export function refusePipe(file: string, what: string): void {
  const found = statSync(file, { throwIfNoEntry: false });
  if (found !== undefined && !found.isFile() && !found.isDirectory()) {
    throw new KvorumError("invalid_argument", `${what} needs a scenario in a file, found the pipe ${file}`);
  }
}

/** Keeps a scenario's reports until its last seed completes, and then only their summary. */
class ScenarioResults {
  readonly #context: CliContext;
  readonly #options: Pick<SeedsOptions, "files" | "out"> & { readonly seeds: number };
  readonly #reports = new Map<string, Report[]>();
  readonly #found: SeedsFound[] = [];
  #ended = 0;

  constructor(context: CliContext, options: Pick<SeedsOptions, "files" | "out"> & { readonly seeds: number }) {
    this.#context = context;
    this.#options = options;
  }

  get ended(): number {
    return this.#ended;
  }

  async take({ file }: SeedTask, report: Report): Promise<void> {
    const reports = this.#reports.getOrInsertComputed(file, () => []);
    reports.push(report);
    this.#ended += 1;
    if (reports.length === this.#options.seeds) {
      await this.#conclude(file);
    }
  }

  /** Includes interrupted scenarios. */
  async all(): Promise<readonly SeedsFound[]> {
    for (const file of [...this.#reports.keys()]) {
      await this.#conclude(file);
    }
    return this.#found.toSorted((a, b) => (a.summary.scenario < b.summary.scenario ? -1 : 1));
  }

  async #conclude(file: string): Promise<void> {
    const reports = (this.#reports.get(file) ?? []).toSorted((a, b) => a.seed - b.seed);
    this.#reports.delete(file);
    const summary = summarizeSeeds(reports);
    const worst = reports.find(({ seed }) => seed === summary.worstSeed);
    if (worst === undefined) {
      return;
    }
    const out = this.#directoryOf(summary.scenario);
    const { html, markdown } = await writeReport(worst, out);
    await appendFile(markdown, failuresSection(summary));
    await writeOutputFile(join(out, SEEDS_FILE), `${JSON.stringify(summary, null, 2)}\n`);
    const [first] = answerOf(worst, { isComplete: false }).map((it) => `Seed ${worst.seed}: ${paragraphText(it)}`);
    const lead = [first ?? "", describeRoundTrips(worst.roundTrips ?? []), ...(worst.warnings ?? [])];
    this.#found.push({
      summary,
      html,
      lead: lead.filter((line) => line !== ""),
      bestCase: bestCaseLine(reports, file),
    });
  }

  #directoryOf(scenario: string): string {
    const { files, out } = this.#options;
    const { directory } = this.#context;
    if (out === undefined) {
      return resolve(directory, "reports", `${scenario}-seeds`);
    }
    return files.length === 1 ? resolve(directory, out) : resolve(directory, out, scenario);
  }
}

/** The report is that of one seed, and the others may have failed in other ways. A code block keeps the user's text as it is. */
function failuresSection(summary: SeedSummary): string {
  const lines = [
    ...summary.failed.flatMap(({ seed, checks }) =>
      checks.map(({ name, detail }) => `seed ${seed}: ${checkTitle(name)}: ${detail}`),
    ),
    ...seedExceptionLines(summary),
  ].map((line) => `    ${escapeControls(line).replaceAll("\n", " ")}\n`);
  return lines.length === 0 ? "" : `\n**Failures under all seeds**\n\n${lines.join("")}`;
}

const COLUMNS: readonly Column[] = [
  { title: "region", align: "left" },
  { title: "metric", align: "left" },
  { title: "min", align: "right" },
  { title: "median", align: "right" },
  { title: "max", align: "right" },
  { title: "of seed", align: "right" },
];

interface SeedResults {
  readonly found: readonly SeedsFound[];
  readonly wallMs: number;
  readonly runs: number;
  readonly runsPlanned: number;
}

function describe(context: CliContext, { found, wallMs, runs, runsPlanned }: SeedResults): CommandReport {
  const complete = runs === runsPlanned;
  const ok = found.length > 0 && found.every(({ summary }) => summary.ok);
  const verdict = worstVerdict([complete ? "passed" : "inconclusive", ...found.map(({ summary }) => summary.verdict)]);
  const [only, ...others] = found;
  const isOne = only !== undefined && others.length === 0;
  const table = isOne ? `${metricsTable(context, only.summary)}\n${only.lead.map((line) => `${line}\n`).join("")}` : "";
  const text = found.map((one) => verdictOn(context, one)).join("");
  const seconds = `in ${formatRoughMs(wallMs)}`;
  const took = complete
    ? `${counted(runs, "run")} ${seconds}`
    : context.paint.bad(`stopped early, after ${runs} of ${runsPlanned} runs ${seconds}`);
  return {
    document: isOne
      ? { ...only.summary, verdict, wallMs, worstReport: only.html }
      : {
          ok,
          verdict,
          runs: found.reduce((sum, { summary }) => sum + summary.runs, 0),
          wallMs,
          scenarios: documentsOf(found),
        },
    text: `${table}${text}${took}\n`,
    exitCode: ok && complete ? 0 : 1,
  };
}

function documentsOf(found: readonly SeedsFound[]): readonly object[] {
  return found.map(({ summary, html }) => ({ ...summary, worstReport: html }));
}

function metricsTable(context: CliContext, { figures }: SeedSummary): string {
  const rows = figures.map((range) => [range.region, range.figure, ...formatSeedRange(range), String(range.maxSeed)]);
  return formatTable(COLUMNS, rows, context.paint);
}

function verdictOn(context: CliContext, { summary, html, bestCase }: SeedsFound): string {
  const { bad, good, warning } = context.paint;
  const failures = summary.failed.flatMap(({ seed, checks }) =>
    checks.map(({ name, detail }) => `  ${bad("✗")} seed ${seed}: ${checkTitle(name)}: ${detail}\n`),
  );
  const undecided = summary.inconclusive.flatMap(({ seed, checks }) => checks.map((check) => ({ ...check, seed })));
  const inconclusive = [...Map.groupBy(undecided, ({ name }) => name)].map(
    ([name, same]) =>
      `  ${warning("?")} ${counted(same.length, "seed")}, such as ${same[0]?.seed}: ${checkTitle(name)}: ${same[0]?.detail}\n`,
  );
  const exceptions = seedExceptionLines(summary).map((line) => `  ${warning("!")} ${line}\n`);
  const verdict = {
    passed: good(`all checks pass under ${summary.runs} seeds`),
    inconclusive: warning(`inconclusive under ${summary.inconclusive.length} of ${summary.runs} seeds`),
    failed: bad(`${summary.failed.length} of ${summary.runs} seeds failed`),
  }[summary.verdict];
  const worst = `the worst is seed ${summary.worstSeed}, ${relative(context.directory, html)}`;
  const unbounded = summary.unbounded.map(
    ({ region, figure, seeds }) =>
      `  ${bad("∞")} ${`${region} ${figure}`.trim()} failed, did not end or has no upper bound under ${counted(seeds.length, "seed")}, such as ${seeds[0]}\n`,
  );
  return `${bestCase}${summary.scenario}: ${verdict}; ${worst}\n${failures.join("")}${inconclusive.join("")}${exceptions.join("")}${unbounded.join("")}`;
}
