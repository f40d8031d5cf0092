// `npm run test:browser`: the tests that look at pages as a browser shows them. Needs Chromium or Chrome on the machine; without
// one every test file is named as skipped, with the reason. Ends with one line, like `npm test`.
import { readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { findBrowser, howToGetBrowser } from "./find-browser.mjs";
import { formatSummary, runTests } from "./run-tests.mjs";

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const browser = findBrowser();
if (browser === undefined) {
  const files = readdirSync(join(root, "test", "scenarios", "browser")).filter((name) => name.endsWith(".test.ts"));
  const skipped = files.map((name) => ({ name: `test/scenarios/browser/${name}`, reason: howToGetBrowser }));
  process.stdout.write(`${formatSummary({ passed: 0, failed: [], skipped })}\n`);
} else {
  runTests(["vitest", "run", "--project", "browser", ...process.argv.slice(2)], { KVORUM_BROWSER: browser });
}
