// Draws a cluster's faults and settings and a scenario's own, and runs the scenario. The oracle is what `kvorum status` and the nodes
// report before the run, and the drawn values. KVORUM_EARLIER_FAULT_SEEDS=1..30 draws more.
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createPrng } from "@kvorum/base";
import { connectAdmin } from "@kvorum/protocol";
import { seedsOf } from "@kvorum/runtime/testing";
import { expect, test } from "vitest";
import { type UpDocument, Workplace } from "../../support/kvorum.ts";

const SEEDS = seedsOf("KVORUM_EARLIER_FAULT_SEEDS", "1..3");
const [US, EU, UK] = ["us-east4", "europe-west3", "europe-west2"];
const regions = [US, EU, UK].map((region) => ({ region, datacenters: [`${region}-a`] }));
const TOPOLOGY = { name: "three", primaryRegion: US, regions };

function draw(seed: number) {
  const random = createPrng(seed, "earlier faults");
  const some = <T>(all: readonly T[], share = 0.5): T[] => all.filter(() => random.float() < share);
  const [rttMs, flushMs, boundMs] = [random.integer(120, 200), random.integer(5, 40), random.integer(300, 900)];
  return {
    flags: some([{ command: "--lease-reads", named: "leader's lease" }]),
    faults: some([
      { command: `fault slow ${US} ${EU} --rtt ${rttMs}`, named: `${US} and ${EU} is ${rttMs} ms` },
      { command: `fault loss ${US} ${UK} --percent 1`, named: "1 % of the packets" },
      { command: `fault partition ${EU} ${UK}`, named: `${EU} and ${UK} do not reach` },
      { command: `fault slow-disk ${EU}-a --flush-ms ${flushMs}`, named: `${EU}-a takes ${flushMs} ms longer` },
    ]),
    settings: some([{ command: `adversary on --bound ${boundMs}ms`, named: `up to ${boundMs} ms stale` }], 0.7),
    hasAudit: random.float() < 0.5,
    timeline: some([
      { kind: "partition", a: EU },
      { kind: "slow-link", a: US, b: EU, rttMs: 250 },
      { kind: "slow-disk", target: EU, flushMs: 50 },
      { kind: "kill", target: EU },
    ]).map((fault) => ({ at: `${random.integer(100, 700)}ms`, fault, ...(random.float() < 0.5 && { for: "500ms" }) })),
    adversary: random.float() < 0.4 ? "200ms" : undefined,
    ending: (["healed", "completed", "interrupted"] as const)[seed % 3],
  };
}

async function readState(place: Workplace, { datacenters }: UpDocument) {
  const nodes = datacenters.map(async ({ grpc }) => {
    const admin = connectAdmin(grpc);
    const { adversaryBoundMs, runtime } = await admin.getStatus().finally(() => admin.close());
    return { adversaryBoundMs, links: runtime?.links.active, flushDelayMs: runtime?.flushDelayMs };
  });
  const { stdout } = await place.run("status");
  return { nodes: await Promise.all(nodes), faults: /injected faults.*/.exec(stdout)?.[0] };
}

test.for(SEEDS)("run: names the faults and settings that it finds, and leaves them (seed %i)", async (seed) => {
  const { flags, faults, settings, hasAudit, timeline, adversary, ending } = draw(seed);
  await using place = new Workplace();
  const save = (file: string, value: object) => writeFileSync(join(place.directory, file), JSON.stringify(value));
  save("three.json", TOPOLOGY);
  save("lag.yaml", {
    name: "lag",
    topology: "three.json",
    duration: ending === "interrupted" ? "10m" : "3s",
    adversary,
    workloads: [
      { clientRegion: US, ratePerSecond: 10, mix: { write: 100 }, keys: { count: 2 } },
      { clientRegion: UK, ratePerSecond: 10, mix: { eventualRead: 100 }, keys: { count: 2 } },
    ],
    timeline: [...timeline, ...(ending === "healed" ? [{ at: "2s", fault: { kind: "heal" } }] : [])],
  });
  const up = await place.json<UpDocument>(
    "up",
    "--detach",
    "--topology",
    "three.json",
    ...flags.map((it) => it.command),
  );
  for (const { command } of [...faults, ...settings, ...(hasAudit ? [{ command: "audit start" }] : [])]) {
    await place.json(...command.split(" "));
  }
  const readAudit = async () =>
    hasAudit && Date.parse((await place.json<{ startedAt: string }>("audit", "report")).startedAt);
  const [before, beforeAtMs] = [await readState(place, up), Date.now()];

  const run = place.start("run", "lag.yaml", "--cluster", up.cluster, "--out", ".");
  run.stdout?.resume();
  run.stderr?.on("data", (text) => {
    if (ending === "interrupted" && !run.killed && /^measure · [1-9]/m.test(`${text}`)) {
      run.kill("SIGINT");
    }
  });
  await once(run, "close");

  const healed = { nodes: before.nodes.map((it) => ({ ...it, links: [], flushDelayMs: 0 })), faults: undefined };
  expect(await readState(place, up)).toEqual(ending === "healed" ? healed : before);
  expect(Number(await readAudit())).toBeLessThan(beforeAtMs);
  const { answer } = JSON.parse(readFileSync(join(place.directory, "report.json"), "utf8"));
  const [found = "", removed = ""] = answer[0].text.split("Healed during the run");
  const all = [...flags, ...faults, ...settings];
  expect(
    all.filter(({ named }) => found.includes(named)),
    found,
  ).toEqual(all);
  expect(
    all.filter(({ named }) => removed.includes(named)),
    removed,
  ).toEqual(ending === "healed" ? faults : []);
  expect(before.faults !== undefined).toBe(faults.length > 0);
});
