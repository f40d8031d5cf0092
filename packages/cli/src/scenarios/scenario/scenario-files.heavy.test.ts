import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { KvorumError } from "@kvorum/base";
import { createTestDirectory } from "@kvorum/runtime/testing";
import { findScenario, LIBRARY_DIRECTORY } from "@kvorum/scenario/find";
import { loadScenarioFile } from "@kvorum/scenario/loading";
import { importScripts } from "@kvorum/scripts";
import { beforeEach, expect, test } from "vitest";
import { createTestContext } from "../../testing/test-context.ts";
import { SCENARIO_TEMPLATES } from "../scenario.ts";
import { describeScenario, headerOf } from "./describe-scenario.ts";
import { checkScenarios, createScenario, listScenarios } from "./scenario-files.ts";

const MINIMAL = `# A story.
name: minimal
topology: local
duration: 1s
workloads:
  - { clientRegion: local, ratePerSecond: 5, mix: { write: 100 }, keys: { count: 5 } }
`;

let directory: string;

beforeEach(() => {
  directory = createTestDirectory();
});

const context = () => createTestContext(directory).context;

function write(name: string, text: string): string {
  const file = join(directory, name);
  writeFileSync(file, text);
  return file;
}

async function refusalOf(work: Promise<unknown>): Promise<KvorumError> {
  const thrown = await work.then(
    () => undefined,
    (error: unknown) => error,
  );
  expect(thrown).toBeInstanceOf(KvorumError);
  return KvorumError.from(thrown);
}

test("findScenario: a name means a file here, then in scenarios/, then in the library; a path means itself", () => {
  expect(findScenario(directory, "bank")).toBe(join(LIBRARY_DIRECTORY, "bank.yaml"));
  mkdirSync(join(directory, "scenarios"));
  const below = write("scenarios/bank.ts", "");
  expect(findScenario(directory, "bank")).toBe(below);
  const here = write("bank.yaml", "");
  expect(findScenario(directory, "bank")).toBe(here);
  expect(findScenario(directory, "./bank.yml")).toBe(join(directory, "bank.yml"));
  expect(findScenario(directory, "no-such-story")).toBe(join(directory, "no-such-story"));
});

test("loadScenarioFile: a missing file gets a suggestion, or the list of scenarios", async () => {
  const { code, message } = await refusalOf(loadScenarioFile(join(directory, "nothing.yaml"), importScripts));
  expect([code, message]).toEqual(["invalid_argument", expect.stringContaining("replication-lag")]);
  const mistyped = await refusalOf(loadScenarioFile(join(directory, "leader-crsh"), importScripts));
  expect(mistyped.message).toMatch(/leader-crsh; did you mean leader-crash\?/);
  const itsDirectory = await refusalOf(loadScenarioFile(directory, importScripts));
  expect([itsDirectory.code, itsDirectory.message]).toEqual([
    "invalid_argument",
    expect.stringContaining("is not a file"),
  ]);
});

test("loadScenarioFile: unknown places are reported with line and column", async () => {
  const file = write(
    "x.yaml",
    `${MINIMAL}timeline:\n  - { at: 0s, fault: { kind: kill, target: leder } }\n  - { at: 0s, fault: { kind: pause, target: "relay:local" } }\n`,
  );
  const { details } = await refusalOf(loadScenarioFile(file, importScripts));
  expect(details.problems).toEqual([
    expect.stringMatching(/:8:44: topology local has no place.* "leder"; did you mean leader\?/),
  ]);
  const elsewhere = await refusalOf(
    loadScenarioFile(write("y.yaml", MINIMAL.replace("{ clientRegion: local", "{ clientRegion: mars")), importScripts),
  );
  expect(elsewhere.message).toMatch(/y\.yaml:6:21: topology local has no region "mars"/);
});

test("loadScenarioFile: an invalid topology is reported at its source: inline, by name, or in its own file", async () => {
  const inline = write("a.yaml", MINIMAL.replace("topology: local", "topology: { extends: locl }"));
  expect((await refusalOf(loadScenarioFile(inline, importScripts))).message).toMatch(
    /a\.yaml:3:22: .*did you mean local/,
  );
  const named = write("b.yaml", MINIMAL.replace("topology: local", "topology: atlantis"));
  expect((await refusalOf(loadScenarioFile(named, importScripts))).message).toMatch(
    /b\.yaml:3:11: .*atlantis is neither a preset/,
  );
  write("t.yaml", "name: t\n");
  const file = write("c.yaml", MINIMAL.replace("topology: local", "topology: t.yaml"));
  expect((await refusalOf(loadScenarioFile(file, importScripts))).message).toMatch(
    /^t\.yaml:1:1: primaryRegion is missing/,
  );
});

test("loadScenarioFile: loads TypeScript, and rejects a module that lacks the export or throws", async () => {
  const runner = JSON.stringify(new URL("../../../../scenarios/scenario/src/index.ts", import.meta.url));
  const file = write(
    "played.ts",
    `import { defineScenario } from ${runner};
export const scenario = defineScenario(
  { name: "played", topology: "local", duration: "1s", probes: { availability: {} } },
  async (stage) => stage.count("played", 1),
);
`,
  );
  const { scenario, play, topology } = await loadScenarioFile(file, importScripts);
  expect([scenario.name, typeof play, topology.name]).toEqual(["played", "function", "local"]);
  const nothing = await refusalOf(loadScenarioFile(write("nothing.ts", "export const story = 1;\n"), importScripts));
  expect([nothing.code, nothing.message]).toEqual(["invalid_config", expect.stringContaining("exports no scenario")]);
  const broken = await refusalOf(
    loadScenarioFile(write("broken.ts", 'throw new Error("no such luck");\n'), importScripts),
  );
  expect([broken.code, broken.message]).toEqual(["invalid_config", expect.stringContaining("no such luck")]);
});

test("scenario list: the library with titles, clocks and durations, and every one of them loads", async () => {
  const { document, text } = await listScenarios(context());
  const files = readdirSync(LIBRARY_DIRECTORY).filter((name) => /\.(yaml|ts)$/.test(name));
  expect(document).toMatchObject({ scenarios: expect.objectContaining({ length: files.length }) });
  expect(text).toMatch(/replication-lag +live, sim +19 s {2}Replication lag/);
});

test("scenario describe: description, topology, phases, workloads, faults and expectations", async () => {
  const { text } = await describeScenario(context(), "bank");
  for (const part of [
    "The bank: under any fault",
    "us-east4-a, us-east4-b, us-east4-c (voters)",
    "measure: 14 s",
    "virginia: 30 a second from 3 clients in us-east4: transfers between 8 accounts",
    "drawn from the seed between 1 s and 12 s",
    "virginia brokenSums = 0",
  ]) {
    expect(text).toContain(part);
  }
});

test("headerOf: extracts YAML and TypeScript comments, without the editor directive", () => {
  expect(headerOf("# yaml-language-server: $schema=./schema.json\n#\n# One.\n#  - two\nname: x\n# three\n")).toBe(
    "One.\n - two\n",
  );
  expect(headerOf("// One.\n//\n// Two.\nimport x from 'y';\n")).toBe("One.\n\nTwo.\n");
  expect(headerOf("name: x\n")).toBe("");
});

test("scenario check: lists the valid files, and every problem of the invalid ones", async () => {
  write("good.yaml", MINIMAL);
  expect((await checkScenarios(context(), ["good", "bank"])).document).toMatchObject({ ok: true });
  write("one.yaml", MINIMAL.replace("duration", "durations"));
  write("two.yaml", MINIMAL.replace("ratePerSecond", "rate"));
  const { code, details } = await refusalOf(checkScenarios(context(), ["one", "good", "two"]));
  expect(code).toBe("invalid_config");
  expect(details.problems).toEqual(
    expect.arrayContaining([
      expect.stringContaining("one.yaml:4:1: unknown field durations"),
      expect.stringContaining("two.yaml:6:28"),
    ]),
  );
});

test("scenario new: every template is a scenario that an editor can check", async () => {
  expect(readdirSync(join(import.meta.dirname, "templates")).filter((name) => name !== "lag.ts.txt")).toEqual(
    SCENARIO_TEMPLATES.map((name) => `${name}.yaml`),
  );
  for (const template of SCENARIO_TEMPLATES) {
    const name = `my-${template}`;
    await createScenario(context(), { name, template });
    const file = join(directory, `${name}.yaml`);
    expect((await loadScenarioFile(file, importScripts)).scenario.name).toBe(name);
    const [, schema = ""] = /^# yaml-language-server: \$schema=(.+)\n/.exec(readFileSync(file, "utf8")) ?? [];
    expect(fileURLToPath(new URL(schema, pathToFileURL(file)))).toBe(join(LIBRARY_DIRECTORY, "schema.json"));
  }
});

test("scenario new: writes into scenarios/ if it exists, never overwrites, and rejects invalid names", async () => {
  mkdirSync(join(directory, "scenarios"));
  await createScenario(context(), { name: "mine", template: "lag" });
  expect(readdirSync(join(directory, "scenarios"))).toEqual(["mine.yaml"]);
  const again = await refusalOf(createScenario(context(), { name: "mine", template: "bank" }));
  expect([again.code, again.message]).toEqual(["invalid_argument", expect.stringContaining("not overwritten")]);
  const bad = await refusalOf(createScenario(context(), { name: "../Mine", template: "lag" }));
  expect(bad.code).toBe("invalid_argument");
});

test("scenario new: --from models a profile's traffic without its data, and refuses other files", async () => {
  const traffic = {
    activeMs: 10_000,
    regions: [{ region: "asia-northeast1", calls: { write: 200, strongRead: 600 } }],
    keys: { distinct: 50, collisionProbability: 0.1 },
    writeBytes: { min: 300, mean: 300, max: 300 },
    lists: { count: 0, strong: 0, entries: 0 },
  };
  const requests = [{ primaryRegion: "us-west1", name: "GET /secret" }];
  const create = (profile: unknown) => {
    write("profile.json", JSON.stringify(profile));
    return createScenario(context(), { name: "app", template: "lag", from: "profile.json" });
  };
  expect((await refusalOf(create({ version: 1, requests }))).message).toContain("traffic is missing");
  expect((await refusalOf(create({ version: 1, requests, traffic: { ...traffic, regions: [] } }))).message).toContain(
    "no KV calls",
  );
  await create({ version: 1, requests, traffic });
  const { scenario, topology, text } = await loadScenarioFile(join(directory, "app.yaml"), importScripts);
  expect(topology.name).toBe("three-continents");
  expect(scenario.workloads).toMatchObject([
    { ratePerSecond: 80, mix: { write: 25, strongRead: 75 }, valueSizeBytes: 300 },
  ]);
  expect(text).not.toContain("secret");
});

test.for(["load.cjs", "load.tsx"])("scenario files: %s is refused as a script, and not read as YAML", async (name) => {
  await expect(loadScenarioFile(write(name, "exports.scenario = {};"), importScripts)).rejects.toMatchObject({
    code: "invalid_config",
    message: expect.stringContaining("ends in one of .ts, .mts, .js, .mjs"),
  });
});
