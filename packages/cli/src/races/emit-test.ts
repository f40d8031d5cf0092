// Writes races as regression tests, which run under `node --test` and `deno test -A`.
import { dirname, relative, sep } from "node:path";
import { headingOf, type SearchResult } from "@kvorum/explore/reports";

const PREAMBLE = `// Written by \`kvorum races --emit-test\`. Each test replays recorded requests under many schedules, and fails while they race.
// The recordings hold those requests' headers and bodies, and the entries that they use.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
`;

const CHECK = `function assertNoRace(recording = {}) {
  const directory = mkdtempSync(join(tmpdir(), "kvorum-test-"));
  try {
    const file = join(directory, "recording.json");
    writeFileSync(file, JSON.stringify(recording));
    const shell = process.platform === "win32";
    const words = ["--no", "kvorum", "races", shell ? \`"\${file}"\` : file];
    const { status, stdout, stderr } = spawnSync("npx", words, { cwd: PROJECT, shell, encoding: "utf8" });
    assert.equal(status, 0, stdout || stderr);
  } finally {
    rmSync(directory, { recursive: true });
  }
}
`;

/** Undefined if no race came from a recording. @param directory in which the recorded command runs */
export function regressionTestsOf(
  { report, cases }: SearchResult,
  path: string,
  directory: string,
): string | undefined {
  const tests = report.findings.flatMap((finding) => {
    const found = cases.find(({ site, id }) => site === finding.site && finding.ids.includes(id));
    const title = `no ${headingOf(finding, report).replace(/^Race: /, "")}`;
    return found === undefined || finding.kind !== "race" || finding.isAccepted
      ? []
      : `test(${JSON.stringify(title)}, () => {\n  assertNoRace(${JSON.stringify(found.recording)});\n});\n`;
  });
  const project = `./${relative(dirname(path), directory).split(sep).map(encodeURIComponent).join("/")}`;
  const constant = `const PROJECT = fileURLToPath(new URL(${JSON.stringify(project)}, import.meta.url));\n`;
  return tests.length === 0 ? undefined : [PREAMBLE, constant, ...tests, CHECK].join("\n");
}
