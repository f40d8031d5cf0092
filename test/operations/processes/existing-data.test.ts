// `kvorum up` on a data directory that has run before.
import { cpSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { statusWhen } from "../../support/failover.ts";
import { Workplace } from "../../support/kvorum.ts";

const UP = ["up", "--topology", "topology.json", "--data", "data", "--no-wan"];

function writeTopology({ directory }: Workplace, regions: readonly string[]): void {
  const placed = regions.map((region) => ({ region, datacenters: [`${region}-a`] }));
  writeFileSync(
    join(directory, "topology.json"),
    JSON.stringify({ name: "small", primaryRegion: regions[0], regions: placed }),
  );
}

test("up --region-lease: changes the lease of existing data, which otherwise keeps its own", async () => {
  await using place = new Workplace();
  writeTopology(place, ["us-east4", "europe-west3", "asia-southeast1"]);
  const leaseAfter = async (...flags: string[]) => {
    await place.json(...UP, "--detach", ...flags);
    const { datacenters } = await statusWhen(place, ({ leader }) => leader !== null);
    await place.json("down");
    return datacenters[0]?.lease?.expiresInMs;
  };
  expect(await leaseAfter("--region-lease", "off")).toBeUndefined();
  expect(await leaseAfter("--region-lease", "2s")).toBeLessThanOrEqual(2_000);
  expect(await leaseAfter()).toBeLessThanOrEqual(2_000);
});

test("up: a voter that is older than a learner gets the cause, and a remedy that works", {
  tags: ["full"],
}, async () => {
  await using place = new Workplace();
  writeTopology(place, ["us-east4", "europe-west3"]);
  const [voter, earlier] = [join(place.directory, "data", "us-east4-a"), join(place.directory, "earlier")];
  await place.json(...UP, "--detach");
  await place.json("down");
  cpSync(voter, earlier, { recursive: true });
  await place.json(...UP, "--detach");
  await place.json("down");
  rmSync(voter, { recursive: true });
  cpSync(earlier, voter, { recursive: true });

  expect(await place.run(...UP)).toMatchObject({
    exitCode: 3,
    stderr: expect.stringMatching(/lacks committed writes.*kvorum up --detach/s),
  });
  const { exitCode, stderr } = await place.run(...UP, "--detach");
  expect(exitCode).toBe(3);
  const words = /kvorum (failover --to europe-west3 --force --primary-down)/.exec(stderr)?.[1] ?? stderr;
  await place.json(...words.split(" "));
  await place.json("set", '["a"]', "1");
});
