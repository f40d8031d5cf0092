// docs/operations/kubernetes.md step by step, on a real kubelet. Each test continues where the one before it ended.
// @module-tag full
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { IMAGE, saveImages } from "./support/save-images.ts";
import { DATACENTERS, REGIONS, SETTINGS_DIRECTORY } from "./support/settings.ts";
import { startCounter } from "./support/start-counter.ts";
import { findObstacle, TestCluster } from "./support/test-cluster.ts";
import { run } from "./support/tools.ts";
import { withoutTimings } from "./support/without-timings.ts";

const KVORUM = [process.execPath, "packages/cli/bin/kvorum.mjs"];
const obstacle =
  process.env.KVORUM_KUBELET === "1"
    ? findObstacle(["docker", "containerd", "kubelet", "kube-proxy", "coredns", "iptables"])
    : "takes minutes and needs Docker: KVORUM_KUBELET=1 runs it";
const cluster = new TestCluster();
const keys = join(cluster.directory, "keys");

beforeEach(({ skip }) => skip(obstacle !== undefined, obstacle));
afterAll(() => cluster[Symbol.asyncDispose]());
beforeAll(async () => {
  if (obstacle === undefined) {
    await saveImages(join(cluster.directory, "images.tar"));
    await cluster.start();
  }
});

async function manifestsOf(directory: string): Promise<string> {
  return (await cluster.kubectl(`kustomize ${directory}`)).replaceAll(/(?<= image: )\S+/g, IMAGE);
}

/** The command line in a pod of Singapore. */
async function ask(words: string): Promise<Record<string, unknown>> {
  const program = "-n kvorum-asia-southeast1 exec asia-southeast1-0 -- node deploy/docker/entrypoint.mjs";
  return JSON.parse(await cluster.kubectl(`${program} ${words} --cluster /etc/kvorum/settings/cluster.json --json`));
}

async function rolledOut(region: string): Promise<void> {
  await cluster.kubectl(`-n kvorum-${region} rollout status statefulset/${region} --timeout=240s`);
}

async function applyNewCertificates(): Promise<void> {
  const hosts = (await run([process.execPath, "deploy/kubernetes/hosts.mjs"])).trim().split("\n");
  await run([
    ...KVORUM,
    "cert",
    `--topology=${SETTINGS_DIRECTORY}/topology.yaml`,
    "--id=kvorum",
    `--out=${keys}`,
    ...hosts,
  ]);
  for (const { region } of REGIONS) {
    await cluster.kubectl("apply --server-side -f -", await run(["deploy/kubernetes/secret.sh", keys, region]));
  }
}

test("job: its merged logs equal one run of the same seeds", async () => {
  const job = await manifestsOf("deploy/kubernetes/simulation");
  await cluster.kubectl("apply -f -", job.replace("1..100000", "1..10").replaceAll(/\b200\b/g, "3"));
  await cluster.wait("-n kvorum-simulation job/simulation --for=jsonpath={.status.conditions[0].status}=True");
  const input = await cluster.kubectl("-n kvorum-simulation logs -l job-name=simulation --tail=-1 --ignore-errors");
  const merged = await run([...KVORUM, "sim", "--merge", "--json"], { input });
  expect(withoutTimings(merged)).toEqual(withoutTimings(await run([...KVORUM, "sim", "--seeds=1..10", "--json"])));
});

test("job: a shard with a failed seed is not retried, and the others continue", async () => {
  await cluster.kubectl("-n kvorum-simulation delete job/simulation --cascade=foreground");
  const job = (await manifestsOf("deploy/kubernetes/simulation"))
    .replaceAll(/\b200\b/g, "3")
    .replace(/^( +)name: shard$/m, '$&\n$1command: [sh, -c, "[ $JOB_COMPLETION_INDEX != 0 ] || exit 129"]');
  await cluster.kubectl("apply -f -", job);
  await cluster.wait("-n kvorum-simulation job/simulation --for=jsonpath={.status.conditions[0].status}=True");
  const { status } = JSON.parse(await cluster.kubectl("-n kvorum-simulation get job/simulation -o json"));
  expect(status).toMatchObject({ failedIndexes: "0", completedIndexes: "1,2" });
  expect((await cluster.kubectl("-n kvorum-simulation get pods -o name")).match(/simulation-0-/g)).toHaveLength(1);
});

test("regions: seven pods become one cluster, with TLS and a token", async () => {
  await cluster.addVolumes(DATACENTERS.length);
  await cluster.kubectl("apply -f -", await manifestsOf("deploy/kubernetes"));
  await applyNewCertificates();
  await Promise.all(REGIONS.map(({ region }) => rolledOut(region)));
  await ask('set ["user"] "Ada"');
  expect(await ask("status")).toMatchObject({
    datacenters: DATACENTERS.map(({ datacenter }) => ({ datacenter, up: true })),
  });
});

test("secret: renewed certificates reach a pod that runs", async () => {
  await applyNewCertificates();
  const log = () => cluster.kubectl("-n kvorum-us-east4 logs us-east4-0");
  await expect.poll(log, { interval: 2_000, timeout: 120_000 }).toContain("certificate_replaced");
});

test("rolling update: the leader transfers leadership, and every write succeeds once", async () => {
  await startCounter(cluster, keys);
  const { leader } = await ask("status");
  // It ends with the leader's container.
  const log = cluster.kubectl(`-n kvorum-us-east4 logs ${leader} --follow`);
  await cluster.kubectl("-n kvorum-us-east4 rollout restart statefulset");
  await rolledOut("us-east4");
  expect(await log).toMatch(/SIGTERM.*handed_over.*"stopped"/s);
  await ask('set ["stop"] true');
  const seen = await cluster.kubectl("logs counter --follow");
  process.stdout.write(`during the rolling update: ${seen}\n`);
  const { acknowledged, stored } = JSON.parse(seen);
  expect(acknowledged).toBeGreaterThan(1);
  expect(stored).toBe(acknowledged);
});

test("volumes: after all pods are deleted at once, the cluster recovers its data", async () => {
  const pods = "pods -A -l app.kubernetes.io/name=kvorum";
  const listIds = async () => (await cluster.kubectl(`get ${pods} -o jsonpath={.items[*].metadata.uid}`)).split(" ");
  const deleted = await listIds();
  // The wait of kubectl 1.34 can hang on a pod that is created again under its name (kubernetes/kubernetes#135562).
  await cluster.kubectl(`delete ${pods} --wait=false`);
  const countNew = async () => (await listIds()).filter((id) => !deleted.includes(id)).length;
  await expect.poll(countNew, { interval: 1_000, timeout: 120_000 }).toBe(DATACENTERS.length);
  await Promise.all(REGIONS.map(({ region }) => rolledOut(region)));
  expect(await ask('get ["user"]')).toMatchObject({ value: "Ada" });
});
