// Counts passed, failed and skipped tests, with reasons, for tools/run-tests.mjs. It writes a file, unlike Vitest's own
// reporter, because the summary of `npm test` must be printed last.
import { writeFileSync } from "node:fs";
import type { Reporter, TestCase, TestModule, TestRunEndReason } from "vitest/node";

/** Absent when vitest is started by hand. */
const { KVORUM_TEST_SUMMARY_FILE } = process.env;

const FOUND_LENGTH_MAX = 600;

interface Named {
  readonly name: string;
  readonly reason: string;
}

interface TestSummary {
  readonly passed: number;
  /** Tests that failed, and files or promises that failed outside of any test. */
  readonly failed: readonly Named[];
  readonly skipped: readonly Named[];
}

export class SummaryReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], unhandledErrors: readonly unknown[], reason: TestRunEndReason): void {
    const tests = modules.flatMap((module) =>
      [...module.children.allTests()].filter(wasSelected).map((test) => ({
        name: `${module.relativeModuleId} > ${test.fullName}`,
        result: test.result(),
      })),
    );
    const failed = [
      ...tests.flatMap(({ name, result }) =>
        result.state === "failed" ? [{ name, reason: reasonOf(result.errors[0]) }] : [],
      ),
      ...modules.flatMap((module) =>
        module.errors().map((error) => ({ name: module.relativeModuleId, reason: reasonOf(error) })),
      ),
      ...unhandledErrors.map((error) => ({ name: "outside of any test", reason: reasonOf(error) })),
    ];
    const summary: TestSummary = {
      passed: tests.filter(({ result }) => result.state === "passed").length,
      // An interrupted run fails, regardless of its test results.
      failed: failed.length === 0 && reason !== "passed" ? [{ name: "the run", reason }] : failed,
      skipped: tests.flatMap(({ name, result }) =>
        result.state === "skipped" ? [{ name, reason: result.note ?? "no reason given" }] : [],
      ),
    };
    if (KVORUM_TEST_SUMMARY_FILE !== undefined) {
      writeFileSync(KVORUM_TEST_SUMMARY_FILE, JSON.stringify(summary));
    }
  }
}

/** False for a test that `.ci/run` leaves to `--full`. A test that skips itself gives a reason. */
function wasSelected(test: TestCase): boolean {
  const result = test.result();
  return !(test.tags.includes("full") && result.state === "skipped" && result.note === undefined);
}

function reasonOf(error: unknown): string {
  const { message = error, actual } = (error ?? {}) as { readonly message?: unknown; readonly actual?: unknown };
  const [line = ""] = String(message).split("\n", 1);
  // Vitest abbreviates the values in a message, and the summary may be all that is kept of a CI run.
  return typeof actual === "string" && !line.includes(actual)
    ? `${line}; found ${actual.replace(/\s+/g, " ").slice(0, FOUND_LENGTH_MAX)}`
    : line;
}
