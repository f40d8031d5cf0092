// The CPU time of `kvorum sweep --find lag` with three seeds, as a multiple of that of one `run --on sim` of the same script.
// Then that of the search for three planted bugs, as a multiple of that for one.
// It uses the built package, since the sources start more slowly, which would lower the ratio.
// Usage: npm run bench:find-lag [-- SCRIPT...]
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { drawLagBugs } from "../test/support/lag-bugs.ts";

const ROOT = join(import.meta.dirname, "..");
const KVORUM = join(ROOT, "packages/kvorum/dist/kvorum.js");
const BUGS = join(ROOT, "test/scenarios/simulated/lag-bugs");
const ROUNDS = 3;
const RATIO_MAX = 15;
const BUGS_RATIO_MAX = 3;
/** It draws three bugs, in a function each. */
const BUGS_SEED = 5;

const scripts = process.argv.length > 2 ? process.argv.slice(2) : readdirSync(BUGS).map((name) => join(BUGS, name));
const out = mkdtempSync(join(tmpdir(), "kvorum-bench-"));
try {
  for (const script of scripts) {
    compare(basename(script), { run: ["run", script, "--on", "sim"], search: searchOf(script) }, RATIO_MAX);
  }
  const [one, three] = [1, 3].map((bugsMax) => {
    const script = join(out, `bugs-${bugsMax}.ts`);
    writeFileSync(script, drawLagBugs(BUGS_SEED, { bugsMax }).script);
    return searchOf(script);
  });
  compare("planted bugs", { one, three }, BUGS_RATIO_MAX);
} finally {
  rmSync(out, { recursive: true, force: true });
}

function searchOf(script) {
  return ["sweep", script, "--find", "lag"];
}

/** Prints the median round of two named commands, and fails if the second costs over `ratioMax` times the first. */
function compare(title, commands, ratioMax) {
  const rounds = Array.from({ length: ROUNDS }, () => Object.values(commands).map(cpuSeconds));
  const median = rounds.sort((a, b) => a[1] / a[0] - b[1] / b[0])[Math.floor(ROUNDS / 2)];
  const ratio = median[1] / median[0];
  const times = Object.keys(commands).map((name, i) => `${name} ${median[i].toFixed(2)} s`);
  console.log(`${title}: ${times.join(", ")}, ratio ${ratio.toFixed(1)}`);
  if (ratio > ratioMax) {
    process.exitCode = 1;
  }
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
