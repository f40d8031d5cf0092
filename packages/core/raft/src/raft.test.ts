// Runs the scripts in testdata: each is a step-by-step test case for a few voters.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { runScript } from "./testing/datadriven.ts";
import { ScriptSession } from "./testing/script-session.ts";

const directory = new URL("../testdata/", import.meta.url);
const isRewriting = process.env.KVORUM_REWRITE === "1";
const files = readdirSync(directory).filter((file) => file.endsWith(".txt"));

test("testdata: contains the scripts", () => {
  expect(files.length).toBeGreaterThan(10);
});

for (const file of files.sort()) {
  test(`${file}: plays as written (KVORUM_REWRITE=1 rewrites it)`, { timeout: 60_000 }, () => {
    const path = new URL(file, directory);
    const script = readFileSync(path, "utf8");
    const session = new ScriptSession();
    const found = runScript(script, (command) => session.run(command));
    if (isRewriting) {
      writeFileSync(path, found);
    }
    expect(found).toBe(isRewriting ? found : script);
  });
}
