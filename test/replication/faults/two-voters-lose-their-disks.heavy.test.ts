// Two of three voters lose their disks. That is beyond the guarantees, but a write that a learner still has must not be hidden.
import { mustExist } from "@kvorum/base";
import { createSimCluster } from "@kvorum/sim-cluster";
import { findPreset } from "@kvorum/wan";
import { expect, test } from "vitest";

async function loseTwoDisks({ seed, isThirdBehind }: { seed: number; isThirdBehind: boolean }) {
  const cluster = await createSimCluster({ topology: mustExist(findPreset("deploy"), "the preset"), seed });
  const region = cluster.regionNamed("europe-west3");
  const kv = await cluster.openClient({ region, name: "client", timeoutMs: 15_000 });
  const third = cluster.datacenter("us-east4-c");
  await kv.set(["order"], "paid");
  if (isThirdBehind) {
    await third.kill();
  }
  await kv.set(["order"], "shipped");
  await cluster.until(() => cluster.isCaughtUp);
  await Promise.all([cluster.datacenter("us-east4-a").wipe(), cluster.datacenter("us-east4-b").wipe(), third.kill()]);
  await cluster.start();
  const read = () =>
    kv.get(["order"]).then(
      ({ value }) => value,
      () => "unavailable",
    );
  return Object.assign(cluster, { region, read });
}

test.for([1, 2, 3])(
  "two lost disks: the voters wait for a failover if only learners have a write, seed %i",
  async (seed) => {
    await using cluster = await loseTwoDisks({ seed, isThirdBehind: true });
    expect(["unavailable", "shipped"]).toContain(await cluster.read());
    await cluster.failOver({ to: cluster.region, force: true });
    expect(await cluster.read()).toBe("shipped");
    await cluster.until(() => cluster.isCaughtUp);
    expect(cluster.statuses.filter(({ diverged }) => diverged !== null)).toEqual([]);
  },
);

test.for([1, 2, 3])(
  "two lost disks: the voters recover by themselves if the third has every write, seed %i",
  async (seed) => {
    await using cluster = await loseTwoDisks({ seed, isThirdBehind: false });
    expect(await cluster.read()).toBe("shipped");
  },
);
