// CI publishes a report whatever the exit code, so a passing one must not outlive a run that cannot start.
import { appendFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Workplace } from "../../support/kvorum.ts";

const SCENARIO = `name: gate
topology: local
duration: 1s
workloads: [{ clientRegion: local, ratePerSecond: 5, mix: { write: 100 }, keys: { count: 5 } }]
`;

test.for([
  ["--on sim", "reports/gate", "seeds.json"],
  ["--on sim --out out", "out", "seeds.json"],
  ["--on sim --seeds 1..1", "reports/gate-seeds", "notes.md"],
] as const)("run %s removes the old report in %s, but not the user's %s", async ([flags, out, own]) => {
  await using place = new Workplace();
  const run = () => place.run("run", "mine.yaml", ...flags.split(" "));
  writeFileSync(join(place.directory, "mine.yaml"), SCENARIO);
  expect(await run()).toMatchObject({ exitCode: 0 });
  writeFileSync(join(place.directory, out, own), "");
  appendFileSync(join(place.directory, "mine.yaml"), "[");
  expect(await run()).toMatchObject({ exitCode: 2 });
  expect(readdirSync(join(place.directory, out))).toEqual([own]);
});
