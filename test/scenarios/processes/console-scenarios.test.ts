// The console's pane of scenarios on a cluster of other regions than those of the library.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { LIBRARY_DIRECTORY } from "@kvorum/scenario/find";
import { expect, test } from "vitest";
import { firstLine, Workplace } from "../../support/kvorum.ts";

test("console: a built-in scenario gets the cluster's regions, or is refused with the cause", async () => {
  await using workplace = new Workplace();
  const regions = ["eastus", "japaneast"].map((region) => ({ region, datacenters: [`${region}-a`] }));
  const topology = { name: "two", primaryRegion: "eastus", regions };
  writeFileSync(join(workplace.directory, "two.json"), JSON.stringify(topology));
  const url = new URL(JSON.parse(await firstLine(workplace.start("up", "--topology", "two.json", "--json"))).console);
  const headers = { authorization: `Bearer ${url.hash.slice(1)}` };
  const { body } = await fetch(new URL("/api/news", url), { headers });
  const updates = (body as ReadableStream).pipeThrough(new TextDecoderStream()).getReader();
  const run = async (name: string, awaited: RegExp) => {
    const act = { kind: "run", scenario: readFileSync(join(LIBRARY_DIRECTORY, `${name}.yaml`), "utf8") };
    await fetch(new URL("/api/wishes", url), { method: "POST", headers, body: JSON.stringify({ kind: "act", act }) });
    let text = "";
    while (!awaited.test(text)) {
      const { value, done } = await updates.read();
      expect(done, text).toBe(false);
      text += value;
    }
    return awaited.exec(text)?.[0];
  };
  expect(await run("leader-crash", /"outcome":\{[^}]*\}/)).toContain("it needs 3 voters");
  expect(await run("region-partition", /"run":\{"title"[^}]*\}/)).toMatch(/Roles: primary eastus.*farthest japaneast/);
  await updates.cancel();
});
