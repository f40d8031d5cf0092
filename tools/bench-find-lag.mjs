// The CPU time of `kvorum sweep --find lag` with three seeds, as a multiple of that of one `run --on sim` of the same script.
// It uses the built package, since the sources start more slowly, which would lower the ratio.
// Usage: npm run bench:find-lag [-- SCRIPT...]
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";

const ROOT = join(import.meta.dirname, "..");
const KVORUM = join(ROOT, "packages/kvorum/dist/kvorum.js");
const BUGS = join(ROOT, "test/scenarios/simulated/lag-bugs");
const ROUNDS = 3;
const RATIO_MAX = 15;

const scripts = process.argv.length > 2 ? process.argv.slice(2) : readdirSync(BUGS).map((name) => join(BUGS, name));
const out = mkdtempSync(join(tmpdir(), "kvorum-bench-"));
try {
  for (const script of scripts) {
    const rounds = Array.from({ length: ROUNDS }, () => ({
      run: cpuSeconds(["run", script, "--on", "sim"]),
      search: cpuSeconds(["sweep", script, "--find", "lag"]),
    }));
    const { run, search } = rounds.sort((a, b) => a.search / a.run - b.search / b.run)[Math.floor(ROUNDS / 2)];
    const ratio = search / run;
    console.log(
      `${basename(script)}: run ${run.toFixed(2)} s, search ${search.toFixed(2)} s, ratio ${ratio.toFixed(1)}`,
    );
    if (ratio > RATIO_MAX) {
      process.exitCode = 1;
    }
  }
} finally {
  rmSync(out, { recursive: true, force: true });
}

/** User and system time, with that of child processes, which only a shell can read. */
function cpuSeconds(args) {
  const command = ["-c", '"$@" >/dev/null && times', "bash", process.execPath, KVORUM, ...args, "--out", out];
  const times = execFileSync("bash", command, {
    encoding: "utf8",
    stdio: "pipe",
    env: { ...process.env, LC_ALL: "C" },
  });
  const ofChildren = times.trim().split("\n").at(-1);
  return [...ofChildren.matchAll(/(\d+)m([\d.]+)s/g)].reduce((sum, [, m, s]) => sum + 60 * Number(m) + Number(s), 0);
}
