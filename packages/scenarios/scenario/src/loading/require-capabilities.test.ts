import { parseRegion, type Region } from "@kvorum/base";
import { type ClusterRecord, ComposeSite, HOST_SITE, PROCESS_SITE, readComposeCluster } from "@kvorum/launchers";
import { topologyFrom } from "@kvorum/wan";
import { expect, test } from "vitest";
import type { Scenario } from "../schema/scenario-schema.ts";
import { loadScenario } from "./parse-scenario.ts";
import { requireCapabilities } from "./require-capabilities.ts";

const CONTAINERS = readComposeCluster(import.meta.dirname);
const INSIDE: ClusterRecord = {
  ...CONTAINERS,
  site: new ComposeSite({ project: "kvorum", wanNetwork: "kvorum_wan", side: "inside", command: "docker compose" }),
};
const PROCESSES: ClusterRecord = { ...CONTAINERS, site: PROCESS_SITE };
const REMOTE: ClusterRecord = { ...CONTAINERS, site: HOST_SITE };

function scenarioWith(step: string, more = ""): Scenario {
  const text = `name: probe\nduration: 1s\nprobes: { availability: {} }\n${more}\ntimeline:\n  - ${step}\n`;
  return loadScenario(text, "probe.yaml");
}

function check(record: ClusterRecord, scenario: Scenario, primaryRegion?: Region): Promise<void> {
  const { topology } = record;
  return requireCapabilities(
    { record, primaryRegion: primaryRegion ?? topology.primaryRegion },
    { scenario, topology },
  );
}

test("requireCapabilities: the primary region must match the scenario's", async () => {
  const scenario = scenarioWith("{ at: 0s, fault: { kind: heal } }");
  await expect(check(CONTAINERS, scenario)).resolves.toBeUndefined();
  await expect(check(CONTAINERS, scenario, parseRegion("europe-west3"))).rejects.toThrow("failover --to us-east4");
});

test("requireCapabilities: process faults, including random ones, need control of the processes", async () => {
  for (const step of [
    "{ at: 0s, fault: { kind: kill, target: leader } }",
    "{ random: { until: 1s, count: 1, kinds: [loss, pause] } }",
  ]) {
    const scenario = scenarioWith(step);
    await expect(check(PROCESSES, scenario)).resolves.toBeUndefined();
    await expect(check(INSIDE, scenario)).rejects.toThrow(/fault (kill|pause), and this needs a Docker engine/);
  }
});

test("requireCapabilities: remote hosts support timed pauses and forced failovers, but not kills", async () => {
  const checkFault = (fault: string, more = ""): Promise<void> =>
    check(REMOTE, scenarioWith(`{ at: 0s, ${more} fault: { ${fault} } }`));
  await expect(checkFault("kind: pause, target: leader", "for: 500ms,")).resolves.toBeUndefined();
  await expect(checkFault("kind: failover, to: europe-west3, force: true")).resolves.toBeUndefined();
  await expect(checkFault("kind: pause, target: leader")).rejects.toThrow("a pause needs `for`");
  await expect(checkFault("kind: kill, target: leader")).rejects.toThrow("the datacenters run on other hosts");
});

test("requireCapabilities: every cluster supports link and disk faults, leadership transfer and planned failover", async () => {
  for (const step of [
    "{ at: 0s, fault: { kind: partition, a: us-east4 } }",
    "{ at: 0s, fault: { kind: slow-disk, target: leader, flushMs: 10 } }",
    "{ at: 0s, fault: { kind: transfer-leadership } }",
    "{ at: 0s, fault: { kind: failover, to: europe-west3 } }",
  ]) {
    for (const record of [PROCESSES, INSIDE, REMOTE]) {
      await expect(check(record, scenarioWith(step))).resolves.toBeUndefined();
    }
  }
});

test("requireCapabilities: a forced failover needs the disks of the old voters, for its certificate", async () => {
  const scenario = scenarioWith("{ at: 0s, fault: { kind: failover, to: europe-west3, force: true } }");
  await expect(check(PROCESSES, scenario)).resolves.toBeUndefined();
  await expect(check(INSIDE, scenario)).rejects.toThrow(/reads lost writes from the old voters' disks/);
});

test("requireCapabilities: the region lease must match the cluster's start setting", async () => {
  const scenario = scenarioWith("{ at: 0s, fault: { kind: heal } }", "regionLease: 2s");
  const quick: ClusterRecord = { ...PROCESSES, settings: { regionLeaseMs: 2_000 } };
  await expect(check(quick, scenario)).resolves.toBeUndefined();
  await expect(check(CONTAINERS, scenario)).rejects.toThrow("a region lease of 2000 ms, and this cluster was");
});

test("requireCapabilities: a failover is not advised to a region that the cluster lacks", async () => {
  const scenario = scenarioWith("{ at: 0s, fault: { kind: heal } }");
  const topology = { ...CONTAINERS.topology, primaryRegion: parseRegion("us-east-1") };
  await expect(
    requireCapabilities({ record: CONTAINERS, primaryRegion: parseRegion("us-east4") }, { scenario, topology }),
  ).rejects.toThrow('topology: "us-east4,europe-west3,asia-southeast1"');
});

test("requireCapabilities: with ports that change, a datacenter can be paused but not killed", async () => {
  const record = {
    ...CONTAINERS,
    site: Object.assign(Object.create(PROCESS_SITE), { hasChangingPorts: async () => true }),
  };
  await expect(
    check(record, scenarioWith("{ at: 0s, fault: { kind: pause, target: leader } }")),
  ).resolves.toBeUndefined();
  await expect(check(record, scenarioWith("{ at: 0s, fault: { kind: kill, target: leader } }"))).rejects.toThrow(
    "fixed ports",
  );
});

test("requireCapabilities: a fault in a region needs datacenters there", async () => {
  const scenario = scenarioWith("{ at: 0s, fault: { kind: partition, a: asia-southeast1 } }");
  const record = { ...PROCESSES, topology: topologyFrom("us-east4,asia-northeast1") };
  await expect(
    requireCapabilities({ record, primaryRegion: parseRegion("us-east4") }, { scenario, topology: PROCESSES.topology }),
  ).rejects.toThrow("it needs datacenters in asia-southeast1, where this cluster has none");
});

test("requireCapabilities: the cluster must have the scenario's links, and emulate them", async () => {
  const scenario = scenarioWith("{ at: 0s, fault: { kind: heal } }");
  const links = [{ a: "asia-southeast1", b: "us-east4", bandwidthBytesPerSecond: 400_000 }];
  const topology = topologyFrom({ extends: "deploy", links });
  const checkOn = (record: ClusterRecord, isWanEmulated: boolean): Promise<void> =>
    requireCapabilities({ record, primaryRegion: topology.primaryRegion, isWanEmulated }, { scenario, topology });
  await expect(checkOn({ ...PROCESSES, topology }, true)).resolves.toBeUndefined();
  await expect(checkOn(PROCESSES, true)).rejects.toThrow(
    "needs bandwidthBytesPerSecond 400000, and this cluster's has",
  );
  await expect(checkOn({ ...PROCESSES, topology }, false)).rejects.toThrow("this cluster emulates no WAN");
});

test("requireCapabilities: the cluster must have the scenario's delays, and may have others", async () => {
  const scenario = scenarioWith("{ at: 0s, fault: { kind: heal } }");
  const { topology: plain } = PROCESSES;
  const delayed = {
    ...plain,
    regions: plain.regions.map((it, i) => (i === 1 ? { ...it, replicationDelayMs: 2_000 } : it)),
  };
  const on = (cluster: typeof plain, topology: typeof plain) =>
    requireCapabilities(
      { record: { ...PROCESSES, topology: cluster }, primaryRegion: plain.primaryRegion },
      { scenario, topology },
    );
  await expect(on(plain, delayed)).rejects.toThrow("--lag europe-west3=2000ms");
  await expect(Promise.all([on(delayed, delayed), on(delayed, plain)])).resolves.toHaveLength(2);
});
