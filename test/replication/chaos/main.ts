// `npm run chaos`: prints the active faults as they change, and what was checked. Exit code 1 on a violation.
import { parseArgs } from "node:util";
import { runChaos } from "./chaos-run.ts";

const USAGE = "usage: npm run chaos -- [--minutes M | --short] [--seed N]\n";
const MINUTES_MAX = 24 * 60;
const MS_PER_MINUTE = 60_000;
const SHORT_MS = 30_000;
/** A `random` step has at most 50 faults. A longer time is split into runs with consecutive seeds. */
const RUN_MS_MAX = 3 * MS_PER_MINUTE;
const OPTIONS = {
  minutes: { type: "string", default: "1" },
  seed: { type: "string", default: "1" },
  short: { type: "boolean", default: false },
} as const;
const EXIT_VIOLATION = 1;
const EXIT_USAGE = 2;

interface ChaosArguments {
  readonly seed: number;
  readonly durationMs: number;
  readonly isShort: boolean;
}

export async function main(args: readonly string[]): Promise<void> {
  const parsed = parseArguments(args);
  if (parsed === null) {
    process.stderr.write(USAGE);
    process.exitCode = EXIT_USAGE;
    return;
  }
  const runs = Math.ceil(parsed.durationMs / RUN_MS_MAX);
  for (let run = 0; run < runs; run++) {
    if (!(await runOnce({ ...parsed, seed: parsed.seed + run, durationMs: Math.ceil(parsed.durationMs / runs) }))) {
      process.exitCode = EXIT_VIOLATION;
      return;
    }
  }
}

/** @returns whether it passed */
async function runOnce(options: ChaosArguments): Promise<boolean> {
  const print = (line: string): void => void process.stdout.write(`${line}\n`);
  const extent = options.isShort ? "--short" : `--minutes ${options.durationMs / MS_PER_MINUTE}`;
  print(`chaos: --seed ${options.seed} ${extent}`);
  const startedAtMs = performance.now();
  const seconds = (): string => ((performance.now() - startedAtMs) / 1000).toFixed(1).padStart(7);
  const { report, violations, directory, hasSmallDisks } = await runChaos({
    ...options,
    onFaults: (faults) => print(`${seconds()} s ${faults.join("; ") || "no fault"}`),
  });
  if (!hasSmallDisks) {
    print("skipped disk-full: no tmpfs can be mounted here (not root?)");
  }
  if (violations.length > 0) {
    print([...violations, `data, logs and history.ndjson: ${directory}`].join("\n"));
    return false;
  }
  const checked = report.checks.find(({ name }) => name.startsWith("consistency"))?.detail;
  print(`no violation; ${report.faults.length} faults; ${checked}`);
  return true;
}

/** Null if they are invalid. */
function parseArguments(args: readonly string[]): ChaosArguments | null {
  try {
    const { values } = parseArgs({ args: [...args], options: OPTIONS, strict: true });
    const [minutes, seed] = [Number(values.minutes), Number(values.seed)];
    const isValid = minutes > 0 && minutes <= MINUTES_MAX && Number.isSafeInteger(seed) && seed >= 0;
    const durationMs = values.short ? SHORT_MS : minutes * MS_PER_MINUTE;
    return isValid ? { seed, durationMs, isShort: values.short } : null;
  } catch {
    return null;
  }
}
