// The other suites start the built package. A clone runs its sources, and bundles what it needs on demand.
// @module-tag full
import { spawn } from "node:child_process";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { DevSession } from "../../support/dev-session.ts";
import { Workplace } from "../../support/kvorum.ts";
import { ROOT } from "../../support/run-tool.ts";

test("a clone: kvorum dev starts a cluster and hooks an application from the sources", async () => {
  const workplace = new Workplace();
  onTestFinished(() => workplace[Symbol.asyncDispose]());
  cpSync(join(ROOT, "examples", "notes"), workplace.directory, { recursive: true });
  const program = join(ROOT, "packages", "cli", "bin", "kvorum.mjs");
  const deno = join(ROOT, "node_modules", ".bin", "deno");
  const words = [program, "dev", "--json", "--", deno, "run", "-A", "main.ts"];
  const dev = new DevSession(spawn(process.execPath, words, { cwd: workplace.directory }));
  onTestFinished(async () => void (await dev.stop()));
  const { regions } = await dev.ready();
  expect(regions).toHaveLength(3);
  for (const { region, url } of regions) {
    expect(await (await fetch(`${url}/notes`)).text()).toContain(`in ${region}`);
  }
});
