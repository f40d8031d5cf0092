// Compares the CPU time of `kvorum dev --baseline FILE --no-races` with that of `kvorum dev`, over all their processes. Linux only.
// See docs/internals/races.md#the-baseline.
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const USAGE = "usage, in a project's directory: node CHECKOUT/tools/compare/gate.ts TEST-COMMAND...";
const KVORUM = join(import.meta.dirname, "../../packages/kvorum/dist/kvorum.js");
const PAIRS = 3;
const RATIO_MAX = 1.5;
const TICKS_PER_SECOND = 100;
/** The gate kills the replayed command. As process 1 of a namespace, the shell waits for its orphans, so that their time counts. */
const REAPING_SHELL = ["--map-current-user", "--pid", "--fork", "--mount-proc", "bash", "-c", '"$@"; exit', "bash"];

/** `cutime` and `cstime` of proc(5): the descendants that have ended, and that their parents waited for. */
function childrenCpuSeconds(): number {
  const [userTicks, systemTicks] = readFileSync("/proc/self/stat", "utf8")
    .replace(/^.*\) /, "")
    .split(" ")
    .slice(13);
  return (Number(userTicks) + Number(systemTicks)) / TICKS_PER_SECOND;
}

function compare(command: readonly string[], directory: string): boolean {
  // As the gate does, both run one copy in the primary region, on empty data.
  const run = (...options: string[]): number => {
    const data = join(mkdtempSync(join(directory, "run-")), "data");
    const words = ["dev", "--no-console", "--region", "us-east4", "--data", data, ...options, "--", ...command];
    const before = childrenCpuSeconds();
    execFileSync("unshare", [...REAPING_SHELL, process.execPath, KVORUM, ...words]);
    return childrenCpuSeconds() - before;
  };
  const gate = ["--baseline", join(directory, "baseline.json"), "--no-races"];
  run(...gate, "--update-baseline");
  const ratios = Array.from({ length: PAIRS }, () => {
    const devSeconds = run();
    const gateSeconds = run(...gate);
    const ratio = gateSeconds / devSeconds;
    console.log(`dev ${devSeconds.toFixed(1)} s, gate ${gateSeconds.toFixed(1)} s: ${ratio.toFixed(2)}`);
    return ratio;
  });
  return ratios.filter((ratio) => ratio <= RATIO_MAX).length > PAIRS / 2;
}

const command = process.argv.slice(2);
if (command.length === 0) {
  console.error(USAGE);
  process.exitCode = 2;
} else {
  const directory = mkdtempSync(join(tmpdir(), "kvorum-gate-"));
  try {
    process.exitCode = compare(command, directory) ? 0 : 1;
  } finally {
    rmSync(directory, { recursive: true });
  }
}
