// The file that `kvorum compose` prints, in a directory of its own.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Report } from "@kvorum/scenario";
import { expect, test } from "vitest";
import { compose } from "../../support/compose.ts";
import { Workplace } from "../../support/kvorum.ts";

test("compose: the file of a custom topology serves commands and the scenario service", {
  tags: ["full"],
}, async () => {
  await using workplace = new Workplace();
  const regions = [
    { region: "eastus", datacenters: ["a"] },
    { region: "westeurope", datacenters: ["b"] },
  ];
  writeFileSync(
    join(workplace.directory, "ours.yaml"),
    JSON.stringify({ name: "ours", primaryRegion: "eastus", regions }),
  );
  const file = join(workplace.directory, "compose.yaml");
  writeFileSync(file, (await workplace.run("compose", "--topology", "ours.yaml")).stdout);
  await using cleanup = new AsyncDisposableStack();
  cleanup.defer(async () => void (await compose(["-f", file, "down", "-v"])));
  await compose(["-f", file, "up", "-d", "--wait"]);
  await workplace.json("set", '["a"]', "1", "--cluster", "compose", "--region", "japaneast");
  const run = ["run", "--rm", "-T", "scenario", "replication-lag", "--json", "--out", "/tmp/report"];
  const report: Report = JSON.parse(await compose(["-f", file, ...run]));
  expect(report.regions.find(({ region }) => region === "westeurope")?.replicationLagMs?.p50).toBeGreaterThan(81.5 / 2);
});
