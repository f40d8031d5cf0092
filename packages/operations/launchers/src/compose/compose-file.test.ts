import { mustFindPreset, type Topology, topologyFrom, withLag } from "@kvorum/wan";
import { expect, test } from "vitest";
import { parse } from "yaml";
import {
  type ComposeFileOptions,
  composeFileOf,
  digestOf,
  findMembers,
  hostPortsOf,
  isUnedited,
  portOffsetsOf,
  wanNetworkOf,
} from "./compose-file.ts";

type Options = Partial<ComposeFileOptions>;

const DEPLOY = mustFindPreset("deploy");
const TWO = topologyOf({ eastus: ["a", "b"], westeurope: ["c"] });

/** The first region is the primary. */
function topologyOf(datacenters: Record<string, string[]>): Topology {
  const regions = Object.entries(datacenters).map(([region, datacenters]) => ({ region, datacenters }));
  return topologyFrom({ name: "mine", primaryRegion: Object.keys(datacenters)[0] ?? "", regions });
}

function print(topology: Topology, options: Options = {}): string {
  return composeFileOf(topology, { buildContext: "./node_modules/kvorum", portOffset: 0, ...options });
}

function load(topology: Topology, options: Options = {}, version: "1.1" | "1.2" = "1.2") {
  return parse(print(topology, options), { version, merge: true, maxAliasCount: -1 });
}

/** The value of the line that begins with `start`, without the cost of parsing the file. */
function valueIn(text: string, start: string): unknown {
  return parse(new RegExp(`^ *${start} (.*)`, "m").exec(text)?.[1] ?? "");
}

test("composeFileOf: a project's file has a service for each datacenter, and the console", () => {
  const { services, networks, volumes, ...file } = load(TWO, { portOffset: 100, topologyFile: "./two.yaml" });
  const digest = digestOf(TWO);
  const datacenter = (name: string, region: string, port: number, interval: string) => ({
    image: expect.stringMatching(/^kvorum:/),
    attach: false,
    environment: { KVORUM_DATACENTER: name, KVORUM_PUBLISHED_PORTS: "a=7510/8510, b=7511/8511, c=7520/8520" },
    networks: [region, "westeurope-wan"],
    volumes: [{ source: `${name}-${digest}`, target: "/data" }],
    ports: [`127.0.0.1:${port}:7400`, `127.0.0.1:${port + 1_000}:8400`],
    // Checks that coincide would delay writes.
    healthcheck: { interval },
  });
  expect(services).toMatchObject({
    a: datacenter("a", "eastus", 7510, "5000ms"),
    b: datacenter("b", "eastus", 7511, "6667ms"),
    c: datacenter("c", "westeurope", 7520, "8333ms"),
    "kvorum-console": {
      depends_on: ["a", "b", "c"],
      healthcheck: { test: expect.arrayContaining(["/tmp/console-url"]) },
      volumes: [`kvorum-console-${digest}:/members:ro`],
      ports: ["127.0.0.1:7509:7509"],
    },
    single: { ports: ["127.0.0.1:7500:7400", "127.0.0.1:8500:8400"] },
    scenario: {
      environment: { KVORUM_COMPOSE_COMMAND: "docker compose -f compose.kvorum.yaml" },
      volumes: expect.arrayContaining(["./reports:/work/reports"]),
    },
    archive: { volumes: [`archive-${digest}:/data`] },
  });
  const having = (isWanted: (service: Record<string, unknown>) => unknown) =>
    Object.keys(services).filter((name) => isWanted(services[name]));
  expect(having((it) => !it.profiles)).toEqual(["a", "b", "c", "kvorum-console"]);
  expect(having((it) => !it.profiles && it.attach !== false)).toEqual(["kvorum-console"]);
  expect(having((it) => it.build)).toEqual(["a", "single"]);
  expect(having((it) => it.pull_policy !== "never")).toEqual(["a", "single"]);
  expect(services.a.build.context).toBe("./node_modules/kvorum");
  expect(Object.keys(networks)).toEqual(["eastus", "westeurope", "westeurope-wan", "single"]);
  expect(Object.keys(volumes)).toEqual([
    ...["archive", "a", "b", "c"].map((name) => `${name}-${digest}`),
    "single",
    `kvorum-console-${digest}`,
  ]);
  expect(file).toMatchObject({ "x-kvorum-topology-file": "./two.yaml" });
  expect(file.name).toBeUndefined();

  const label = volumes[`kvorum-console-${digest}`].labels["kvorum.members"];
  expect(findMembers({ label, digest })).toEqual({ primaryRegion: "eastus", regions: TWO.regions });
  expect(findMembers({ label, digest: digestOf(DEPLOY) })).toBeUndefined();
});

test("composeFileOf: the repository's file keeps its released project and volumes, and builds at every start", () => {
  const { name, services, volumes, ...file } = load(DEPLOY, { buildContext: "." });
  const datacenters = DEPLOY.regions.flatMap((it) => it.datacenters);
  expect([name, Object.keys(volumes)]).toEqual(["kvorum", ["archive", ...datacenters, "single"]]);
  expect(Object.keys(file).filter((key) => key.includes("topology"))).toEqual([]);
  expect(services).toMatchObject({
    "us-east4-a": { profiles: ["deploy"], pull_policy: "build" },
    "kvorum-console": {
      profiles: ["deploy"],
      environment: { KVORUM_LAG_COMMAND: "docker compose run --rm scenario replication-lag" },
    },
  });
  expect(services.scenario.environment).not.toHaveProperty("KVORUM_COMPOSE_COMMAND");
  expect(services.scenario.environment.KVORUM_ACCESS_TOKEN).toMatch(/development-only}$/);
});

test.for<[string, boolean, Topology, Options]>([
  ["the default topology with a lag", true, withLag(DEPLOY, "2s"), {}],
  ["the default topology, embedded", true, DEPLOY, { isEmbedded: true }],
  ["another topology", false, mustFindPreset("local"), {}],
  ["a topology file", false, DEPLOY, { topologyFile: "./deploy.yaml" }],
  ["other ports", false, DEPLOY, { portOffset: 100 }],
  ["another directory", false, DEPLOY, { buildContext: "./kvorum" }],
])("composeFileOf: in a clone, %s is in the repository's project: %s", ([, expected, topology, options]) => {
  expect(valueIn(print(topology, { buildContext: ".", ...options }), "name:") === "kvorum").toBe(expected);
});

test.for(["deploy", "local", "eastus", "us-east-1,eu-west-1"])("composeFileOf: refers to %s by that name", (name) => {
  expect(valueIn(print(topologyFrom(name)), "KVORUM_TOPOLOGY: &topology")).toBe(name);
});

test.for<[string, Topology, Options?]>([
  ["a preset with a lag", withLag(DEPLOY, "2s")],
  ["a list of regions with a lag", withLag(topologyFrom("us-east-1,eu-west-1"), "2s")],
  ["cloud regions with other datacenters", TWO],
  ["custom regions", { ...TWO, regions: [...TWO.regions, ...mustFindPreset("local").regions] }],
  ["a preset, on request", DEPLOY, { isEmbedded: true }],
])("composeFileOf: embeds %s", ([, topology, options]) => {
  expect(valueIn(print(topology, options), "KVORUM_TOPOLOGY: &topology")).toBe(JSON.stringify(topology));
});

test("composeFileOf: its header has the first ports of the regions, and the commands for its place", () => {
  const headerOf = (text: string) => text.slice(0, text.indexOf("x-container"));
  expect(headerOf(print(TWO, { portOffset: 100 }))).toMatch(/npx kvorum compose up.*7510 and 8510.*7520 and 8520/s);
  expect(print(DEPLOY, { buildContext: "." })).toMatch(/^# +docker compose up .*`docker compose run --rm/ms);
});

test("composeFileOf: no service gets the engine", () => {
  expect(print(TWO)).not.toContain("docker.sock");
});

test.for([
  ["single", { eastus: ["single"] }],
  ["scenario", { eastus: ["a", "scenario"] }],
  ["archive", { archive: ["a"] }],
  ["kvorum-console", { eastus: ["kvorum-console"] }],
] as [string, Record<string, string[]>][])("composeFileOf: refuses a place that is named %s", ([name, datacenters]) => {
  expect(() => print(topologyOf(datacenters), { topologyFile: "./mine.yaml" })).toThrow(
    expect.objectContaining({ code: "invalid_argument", message: expect.stringMatching(`"${name}".*mine.yaml`) }),
  );
});

test.for(["1.1", "1.2"] as const)("composeFileOf: names that YAML %s has other meanings for stay text", (version) => {
  const datacenters = ["null", "no", "true", "plain"];
  const { services, networks } = load(topologyOf({ off: datacenters }), {}, version);
  expect(datacenters.map((name) => services[name].environment.KVORUM_DATACENTER)).toEqual(datacenters);
  expect(services["kvorum-console"].depends_on).toEqual(datacenters);
  expect(services.plain.networks).toContain("off");
  expect(networks).toHaveProperty("off");
});

test.for([
  ["../a_b,c-1", "../a_b,c-1"],
  ["notes", "notes"],
  ["kimono", "kimono"],
  ["1", "'1'"],
  ["2026-01-31", "'2026-01-31'"],
  ["./a #b", "'./a #b'"],
  ["./it's $HOME", "'./it''s $$HOME'"],
] as const)("composeFileOf: the path %s is written as %s, which Compose reads literally", ([buildContext, text]) => {
  expect(print(TWO, { buildContext })).toContain(`context: ${text}\n`);
});

test.for<[string, (text: string) => string, boolean]>([
  ["as it was printed", (text) => text, true],
  ["with the line ends of Windows", (text) => text.replaceAll("\n", "\r\n"), true],
  ["with another port", (text) => text.replace("7410:", "7510:"), false],
  ["with a line after the checksum", (text) => `${text}# mine\n`, false],
  ["without a checksum", (text) => text.replace(/# Checksum.*\n/, ""), false],
])("isUnedited: a file %s", ([, edit, expected]) => {
  expect(isUnedited(edit(print(TWO)))).toBe(expected);
});

test("digestOf: differs for other datacenters, and for another primary region", () => {
  const others = [topologyOf({ eastus: ["a", "b"] }), { ...TWO, primaryRegion: "westeurope" }];
  expect(new Set([TWO, ...others].map(digestOf)).size).toBe(3);
});

test("digestOf: keeps the names that 0.7.0 gave the volumes, also with a lag", () => {
  const topology = topologyFrom("us-east-1,eu-west-1,ap-south-1,sa-east-1");
  expect([topology, withLag(topology, "2s")].map(digestOf)).toEqual(["af32989a", "af32989a"]);
});

test.for([
  [["eastus", "us-east-1"], "wan"],
  [["westus", "eastus", "uksouth"], "westus-wan"],
  [["wan"], "wan-wan"],
] as const)("wanNetworkOf: for %j it is %s, which sorts last", ([names, expected]) => {
  const regions = names.map((region) => ({ region, datacenters: [] }));
  expect(wanNetworkOf({ primaryRegion: names[0], regions })).toBe(expected);
});

test.for([
  [10, 30],
  [11, 40],
] as const)("portOffsetsOf: after a second region of %i datacenters, the third begins at %i", ([length, offset]) => {
  const topology = topologyOf({ eastus: ["a"], westus2: Array.from({ length }, (_, i) => `b${i}`), uksouth: ["c"] });
  expect(portOffsetsOf(topology, 100).get("c")).toBe(100 + offset);
});

test("hostPortsOf: the console's port, and both of each datacenter", () => {
  expect(hostPortsOf(TWO, 100)).toEqual([7509, 7510, 8510, 7511, 8511, 7520, 8520]);
});
