// The lag search on drawn applications with up to three planted bugs. KVORUM_LAG_BUG_SEEDS=1..200 draws more.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { seedsOf } from "@kvorum/runtime/testing";
import type { Sweep } from "@kvorum/sweep";
import { expect, test } from "vitest";
import { Workplace } from "../../support/kvorum.ts";
import { drawLagBugs } from "../../support/lag-bugs.ts";

function near(calculatedMs: number) {
  return expect.toSatisfy((ms: number) => Math.abs(ms / calculatedMs - 1) < 0.05, `within 5% of ${calculatedMs}`);
}

test.for(seedsOf("KVORUM_LAG_BUG_SEEDS", "1..3"))("seed %i: each bug is listed with its own limit", async (seed) => {
  const { script, bugs } = drawLagBugs(seed);
  await using place = new Workplace();
  writeFileSync(join(place.directory, "app.ts"), script);
  const { stdout } = await place.run("sweep", "app.ts", "--find", "lag", "--seeds", `${seed}..${seed}`, "--out", ".");
  const printed = [...stdout.matchAll(/(?:up to|limit is) ([\d.]+) (m?s)\b.*\n((?:- .*\n)+)/g)].map(
    ([, limit, unit, failures]) => ({ passesMs: Number(limit) * (unit === "s" ? 1_000 : 1), failures }),
  );
  const context = `${stdout}\n${script}`;
  expect(printed, context).toEqual(
    bugs.map(({ limitMs, symptom }) => ({ passesMs: near(limitMs), failures: expect.stringContaining(symptom) })),
  );
  const { lag }: Sweep = JSON.parse(readFileSync(join(place.directory, "sweep.json"), "utf8"));
  expect(lag, context).toMatchObject({ limits: bugs.map(({ limitMs }) => ({ failsMs: near(limitMs) })) });
});
