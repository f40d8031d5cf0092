import { expect, test } from "vitest";
import { type SimRun, startSim, withMethods } from "../../testing/sim-context.ts";

const TRAVELLER = {
  kind: "traveller",
  ratePerSecond: 20,
  clients: 3,
  itinerary: ["europe-west3", "asia-southeast1"],
  stay: "1s",
};

/** The last region of the itinerary receives no new entries. */
function withoutShipping({ cluster }: SimRun): () => Promise<void> {
  return () => {
    cluster.network.pauseShipping(cluster.regionNamed("asia-southeast1"));
    return cluster.time
      .advance(3_000)
      .then(() => cluster.network.resumeShipping(cluster.regionNamed("asia-southeast1")));
  };
}

test("traveller: the session moves with the user, so reads never go behind earlier writes or reads", async () => {
  await using sim = await startSim({ workload: TRAVELLER });
  await sim.play();
  const { writes = 0, reads, moves = 0 } = sim.driver.counts;
  expect(sim.driver.counts).toMatchObject({ readYourWrites: 0, monotonicReads: 0, moves: 6 });
  expect(reads).toBe(2 * (writes + moves));
  const regions = ["us-east4", "europe-west3", "asia-southeast1"];
  expect(regions.reduce((sum, region) => sum + sim.countOf(region, "sessionRead"), 0)).toBe(reads);
  for (const region of regions) {
    expect(sim.countOf(region, "write")).toBeGreaterThan(10);
  }
  expect(sim.driver.checks).toMatchObject([{ ok: true }, { ok: true }]);
});

test("traveller: eventual reads may miss the reader's own writes without failing a check", async () => {
  await using sim = await startSim({ workload: { ...TRAVELLER, consistency: "eventual" } });
  await sim.play(withoutShipping(sim));
  expect(sim.driver.counts.readYourWrites).toBeGreaterThan(0);
  expect(sim.driver.counts.monotonicReads).toBeGreaterThan(0);
  expect(sim.driver.checks).toEqual([]);
});

test("traveller: a violation of session guarantees is detected", async () => {
  await using sim = await startSim({
    workload: TRAVELLER,
    disturb: (client) =>
      withMethods(client, { get: ((key) => client.get(key, { consistency: "eventual" })) as typeof client.get }),
  });
  await sim.play(withoutShipping(sim));
  expect(sim.driver.counts.readYourWrites).toBeGreaterThan(0);
  expect(sim.driver.checks[0]).toMatchObject({ ok: false });
});

test("traveller: session guarantees hold while the primary region moves", async () => {
  // With this seed a read waits at a datacenter that is changing roles, which must not cause a busy loop.
  await using sim = await startSim({
    workload: { ...TRAVELLER, itinerary: ["europe-west3", "asia-southeast1", "us-west2"], stay: "700ms" },
    durationMs: 6_000,
  });
  await sim.play(async () => {
    await sim.cluster.time.advance(1_500);
    await sim.cluster.failOver({ to: sim.cluster.regionNamed("europe-west3") });
  });
  expect(sim.driver.checks).toMatchObject([{ ok: true }, { ok: true }]);
});

test("traveller: a failed connection counts as a failure in that region, and the traveller continues", async () => {
  await using sim = await startSim({ workload: { ...TRAVELLER, clients: 1 } });
  await sim.play(async () => {
    sim.faults.isolate("europe-west3");
    await sim.cluster.time.advance(2_000);
    sim.faults.heal();
  });
  expect(sim.driver.checks).toMatchObject([{ ok: true }, { ok: true }]);
  expect(sim.countOf("asia-southeast1", "write")).toBeGreaterThan(0);
});
