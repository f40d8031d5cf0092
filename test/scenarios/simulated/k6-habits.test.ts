// Scripts and scenario files that were written with k6 in mind.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Workplace } from "../../support/kvorum.ts";

function scriptWith({ top = "", fields = "" }) {
  return `import { defineScenario } from "kvorum/scenario";
${top}
export const scenario = defineScenario({
  name: "habit",
  duration: "2s",
  workloads: [{ kind: "function", name: "read", clientRegion: "europe-west3", ratePerSecond: 20, run: (kv) => kv.get(["a"], { consistency: "strong" }) }],
  ${fields}
});`;
}

async function run(place: Workplace, name: string, text: string) {
  writeFileSync(join(place.directory, name), text);
  return await place.run("run", name, "--on", "sim");
}

test.for([
  ["load.js", 'import http from "k6/http";\nexport default () => http.get("/");\n', "it is a script for k6"],
  ["load.ts", 'import http from "k6/http";\nexport default () => http.get("/");\n', "it is a script for k6"],
  ["env.ts", scriptWith({ top: "console.log(__ENV.REGION);" }), "only k6 defines __ENV; read process.env"],
  ["vus.yaml", "name: habit\nduration: 2s\nvus: 5\n", "unknown field vus; each workload has a ratePerSecond"],
] as const)("run: %s is refused with what kvorum has instead", async ([name, text, advice]) => {
  await using place = new Workplace();
  const { exitCode, stderr } = await run(place, name, text);
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining(advice)]);
  expect(stderr).not.toContain("Deno");
});

test("run: the advice on thresholds is a valid expectation", async () => {
  await using place = new Workplace();
  const refused = await run(place, "load.ts", scriptWith({ fields: "thresholds: {}" }));
  const [fields = ""] = /expectations: .*/.exec(refused.stderr) ?? [];
  expect(fields).not.toBe("");
  expect(await run(place, "load.ts", scriptWith({ fields }))).toMatchObject({ exitCode: 0 });
});

test.for([
  ["options = { thresholds: {} }", true],
  ["options = { duration: '30s' }", true],
  ["handleSummary = () => ({})", true],
  ["options = { color: 'red' }", false],
])("run: the export %s gets a warning: %s", async ([declaration, isWarned]) => {
  await using place = new Workplace();
  const { exitCode, stdout } = await run(place, "load.ts", scriptWith({ top: `export const ${declaration};` }));
  expect([exitCode, stdout.includes("for k6")]).toEqual([0, isWarned]);
});

test.for([
  ["run", "--on", "sim"],
  ["sweep", "--vary", "duration=2s,3s"],
] as const)("%s --seeds: ignored thresholds get a warning too", async ([command, ...options]) => {
  await using place = new Workplace();
  writeFileSync(join(place.directory, "load.ts"), scriptWith({ top: "export const options = { thresholds: {} };" }));
  const { stdout } = await place.run(command, "load.ts", ...options, "--seeds", "1..1");
  expect(stdout).toContain("options are for k6");
});
