// Tests the manifests against a real API server, scheduler and controllers. Machines are only API objects: no pod runs.
// @module-tag full
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { DATACENTERS, REGIONS, SETTINGS_DIRECTORY } from "./support/settings.ts";
import { findObstacle, TestCluster } from "./support/test-cluster.ts";
import { run } from "./support/tools.ts";
import { writeSchemas } from "./support/write-schemas.ts";

const obstacle = findObstacle(["kubeconform"]);
const cluster = new TestCluster();
let schemas = "";

beforeEach(({ skip }) => skip(obstacle !== undefined, obstacle));
afterAll(() => cluster[Symbol.asyncDispose]());
beforeAll(async () => {
  if (obstacle !== undefined) {
    return;
  }
  await cluster.start();
  schemas = writeSchemas({ openApi: await cluster.kubectl("get --raw /openapi/v2"), directory: cluster.directory });
  // Without constraints, the scheduler would prefer the large machines of zone a.
  await cluster.create(["a", "a", "a", "b", "c"].map(machineIn));
  await cluster.addVolumes(DATACENTERS.length);
  // Violations of the restricted Pod Security Standard are reported as warnings.
  await cluster.kubectl("apply --warnings-as-errors -k deploy/kubernetes");
  for (const { region, pods } of REGIONS) {
    await cluster.wait(`-n kvorum-${region} statefulset/${region} --for=jsonpath={.status.replicas}=${pods.length}`);
  }
  await cluster.wait("pods --all -A --for=condition=PodScheduled");
});

function machineIn(zone: string, index: number): object {
  const name = `${zone}-${index}`;
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata: { name, labels: { "topology.kubernetes.io/zone": zone, "kubernetes.io/hostname": name } },
    status: {
      capacity: { cpu: zone === "a" ? "64" : "1", memory: "64Gi", pods: "99" },
      conditions: [{ type: "Ready", status: "True" }],
    },
  };
}

/** Returns kubeconform's output, whether it passes or fails. */
function conform(input: string): Promise<string> {
  return run(["kubeconform", "-strict", "-summary", "-schema-location", schemas], { input }).catch(
    ({ stdout }) => stdout,
  );
}

test.each([
  "kustomize deploy/kubernetes",
  "kustomize deploy/kubernetes/simulation",
  "create --dry-run=client -o yaml -f deploy/kubernetes/other-clusters.yaml",
])("kubeconform: kubectl %s passes", async (words) => {
  expect(await conform(await cluster.kubectl(words))).toMatch(/Valid: [1-9]\d*, Invalid: 0, Errors: 0, Skipped: 0/);
});

test("kubeconform: a misspelt field does not pass", async () => {
  const manifests = await cluster.kubectl("kustomize deploy/kubernetes/regions/us-east4");
  expect(await conform(manifests.replace("readinessProbe", "readyProbe"))).toMatch(/readyProbe.*Invalid: 1/s);
});

test("settings: the node and CLI settings both name the pods that Kubernetes creates", async () => {
  const name = "{{.spec.hostname}}.{{.spec.subdomain}}.{{.metadata.namespace}}.svc.cluster.local";
  const hosts = await cluster.kubectl(`get pods -A -o go-template={{range\t.items}}${name}\n{{end}}`);
  expect(hosts.trim().split("\n").sort()).toEqual(DATACENTERS.map(({ host }) => host).sort());
  expect(JSON.parse(readFileSync(join(SETTINGS_DIRECTORY, "node.json"), "utf8")).peers).toEqual(
    DATACENTERS.map(({ datacenter, region, host }) => ({
      datacenter,
      region,
      grpc: `${host}:7400`,
      http: `https://${host}:8400`,
    })),
  );
  const topology = readFileSync(join(SETTINGS_DIRECTORY, "topology.yaml"), "utf8");
  expect(topology.match(/\[.*\]/g)).toEqual(REGIONS.map(({ pods }) => `[${pods.join(", ")}]`));
});

test.each(REGIONS)("scheduler: no two datacenters of $region share a zone", async ({ region, pods }) => {
  const machines = await cluster.kubectl(`-n kvorum-${region} get pods -o jsonpath={..nodeName}`);
  expect(new Set(machines.split(" ").map((name) => name[0])).size).toBe(pods.length);
});

test("disruption budget: one voter may be evicted, a second may not", async () => {
  const ready = JSON.stringify({ status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] } });
  await cluster.kubectl(
    `-n kvorum-us-east4 patch pods us-east4-0 us-east4-1 us-east4-2 --subresource=status -p ${ready}`,
  );
  await cluster.wait("-n kvorum-us-east4 pdb/kvorum --for=jsonpath={.status.currentHealthy}=3");
  const evict = (name: string) =>
    cluster.kubectl(
      `create --raw /api/v1/namespaces/kvorum-us-east4/pods/${name}/eviction -f -`,
      JSON.stringify({ apiVersion: "policy/v1", kind: "Eviction", metadata: { name } }),
    );
  await evict("us-east4-0");
  await expect(evict("us-east4-1")).rejects.toThrow("disruption budget");
});

test("job: it is admitted, with an index for every shard of 100,000 seeds", async () => {
  await cluster.kubectl("apply --warnings-as-errors -k deploy/kubernetes/simulation");
  const { spec } = JSON.parse(await cluster.kubectl("-n kvorum-simulation get job/simulation -o json"));
  expect(spec.template.spec.containers[0].args).toEqual([
    "sim",
    "--seeds=1..100000",
    `--shard=$(JOB_COMPLETION_INDEX)/${spec.completions}`,
    "--jobs=1",
    "--json",
  ]);
});
