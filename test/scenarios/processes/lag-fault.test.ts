// The fault `lag` in a scenario on real processes, and a scenario on a cluster that has it already.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { reportSchema } from "@kvorum/report";
import { expect, test } from "vitest";
import { type UpDocument, Workplace } from "../../support/kvorum.ts";

const [US, EU] = ["us-east4", "europe-west3"];
const regions = [US, EU].map((region) => ({ region, datacenters: [`${region}-a`] }));

test("run: refuses a paused cluster, and reports a pause of its own timeline", async () => {
  await using place = new Workplace();
  const save = (file: string, value: object) => writeFileSync(join(place.directory, file), JSON.stringify(value));
  const load = { ratePerSecond: 10, arrivals: "fixed", keys: { count: 1 } };
  save("two.json", { name: "two", primaryRegion: US, regions });
  save("pause.yaml", {
    name: "pause",
    topology: "two.json",
    duration: "6s",
    workloads: [
      { ...load, clientRegion: US, mix: { write: 100 } },
      { ...load, clientRegion: EU, mix: { eventualRead: 100 } },
    ],
    timeline: [{ at: "1s", for: "3s", fault: { kind: "lag", target: EU, delay: "pause" } }],
  });
  const { cluster } = await place.json<UpDocument>("up", "--detach", "--topology", "two.json");
  const run = () => place.run("run", "pause.yaml", "--cluster", cluster, "--out", ".");

  await place.json("fault", "lag", EU, "pause");
  expect((await run()).stderr).toMatch(/replication is paused at europe-west3-a.*kvorum fault heal/s);
  await place.json("fault", "heal");

  const { stdout } = await run();
  expect(stdout.replaceAll("\n", " ")).toMatch(/During the lag, 0 of \d+ operations in Frankfurt failed/);
  const report = reportSchema.parse(JSON.parse(readFileSync(join(place.directory, "report.json"), "utf8")));
  expect(report.checks.filter(({ ok }) => !ok)).toEqual([]);
  const { fromMs = 0, toMs = 0, clients = [] } = report.lagPeriods?.[0] ?? {};
  expect(Math.abs(Number(clients[0]?.succeeded) - (toMs - fromMs) / 100)).toBeLessThanOrEqual(1);
  // A busy machine may begin the pause late.
  expect(clients[0]?.staleMin).toBeGreaterThan(20);
  expect(report.backlogs?.[0]?.peakLagMs).toBeGreaterThan(2_000);
});
