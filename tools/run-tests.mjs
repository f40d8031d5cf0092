// Runs tests, and ends with one line that counts them. The count comes from test/support/reporter.ts.
import { spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

const root = dirname(import.meta.dirname);
/** Started by their files: the launchers in .bin need a shell on Windows, which would split paths with spaces. */
const programs = { vitest: "vitest/vitest.mjs", turbo: "turbo/bin/turbo" };
/** A missing summary is a failure, not an empty success. */
const uncounted = { passed: 0, failed: [{ name: "vitest", reason: "it exited without a summary" }], skipped: [] };

/** Starts vitest, or a program that does, and sets the exit code. Several runs may be concurrent. */
export function runTests([program, ...args], environment) {
  const summaryFile = join(tmpdir(), `kvorum-tests-${randomUUID()}.json`);
  const { status, error } = spawnSync(process.execPath, [join(root, "node_modules", programs[program]), ...args], {
    cwd: root,
    stdio: "inherit",
    env: { ...process.env, ...environment, KVORUM_TEST_SUMMARY_FILE: summaryFile },
  });
  const summary = existsSync(summaryFile) ? JSON.parse(readFileSync(summaryFile, "utf8")) : uncounted;
  rmSync(summaryFile, { force: true });
  if (error !== undefined) {
    process.stdout.write(`\n${program} did not start: ${error.message}; npm ci installs it\n`);
  } else if (status !== 0 && summary.failed.length === 0) {
    process.stdout.write("\nno test failed, but something else did, such as lint or types: see above\n");
  }
  process.stdout.write(`\n${formatSummary(summary)}\n`);
  process.exitCode = status === 0 && summary.failed.length === 0 ? 0 : 1;
}

/** One line per failed or skipped test with its reason, then the totals. */
export function formatSummary({ passed, failed, skipped }) {
  const list = (word, tests) => tests.map(({ name, reason }) => `${word}: ${name} (${reason})\n`).join("");
  const count = `${passed} passed, ${failed.length} failed`;
  const counts = skipped.length === 0 ? count : `${count}, ${skipped.length} skipped`;
  return `${list("skipped", skipped)}${list("failed", failed)}${counts}`;
}
