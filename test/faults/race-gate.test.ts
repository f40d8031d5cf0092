// The baseline of `kvorum races`, over the commits of one application.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Baseline, baselineOf, compareWithBaseline, formatBaseline, readBaseline } from "@kvorum/supervisor/races";
import { formatRaceReport } from "kvorum/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Application, record, replay } from "../races/replayed-application.ts";

const SHOP = `const add = async (kv, key) => {
  const { value } = await kv.get(key);
  await kv.set(key, (value ?? 0) + 1);
};
module.exports = (kv) => ({
  buy: async (user) => {
    await add(kv, ["shop", user, "views"]);
    await kv.atomic().sum(["shop", "sold"], 1n).commit();
  },
  rename: async (name) => {
    await kv
      .atomic()
      .set(["shop", "name"], name)
      .commit();
  },
  show: async () => {
    return (await kv.get(["shop", "name"])).value;
  },
});
`;
const STEPS = ["buy ada", "rename books", "show"];

const directory = mkdtempSync(join(tmpdir(), "kvorum-gate-"));
const file = join(directory, "shop.cjs");
let baseline: Baseline;

function checkOut(source: string): Application {
  const require = createRequire(file);
  writeFileSync(file, source);
  delete require.cache[require.resolve(file)];
  return require(file);
}

async function gate(source: string, steps = STEPS) {
  const application = checkOut(source);
  const found = await replay(application, await record(application, steps), { accept: baseline?.accepted ?? [] });
  const report = baseline === undefined ? found : compareWithBaseline(found, baseline, directory);
  return { ...report, text: formatRaceReport(report).replaceAll(file, "shop.cjs") };
}

beforeAll(async () => {
  const path = join(directory, "baseline.json");
  writeFileSync(path, `\uFEFF${formatBaseline(baselineOf(await gate(SHOP), { accept: [] }, directory))}`);
  baseline = readBaseline(path);
});

afterAll(() => rmSync(directory, { recursive: true }));

test("gate: moved code and other test data pass, and give the same baseline", async () => {
  expect(baseline).toMatchObject({
    accepted: ["lost-update:POST /buy:shop/views"],
    routes: { "POST /buy": { roundTrips: 3 }, "POST /show": { roundTrips: 1 } },
  });
  const report = await gate(`// A shop.\r\n\r\n${SHOP}`, ["rename toys", "show", "buy bob"]);
  expect(report.text).toMatch(/\nPassed against the baseline\. No races, 1 accepted .* 3 of 3 lines that write\.\n$/);
  expect(baselineOf(report, { accept: [] }, directory)).toEqual(baseline);
});

test("gate: an accepted race does not hide a new one in the same route and helper", async () => {
  const report = await gate(SHOP.replace(/await kv.atomic\(\).sum.*/, 'await add(kv, ["shop", user, "balance"]);'));
  expect(report.findings.filter(({ isAccepted }) => !isAccepted)).toMatchObject([
    { ids: ["lost-update:POST /buy:shop/balance"] },
  ]);
  expect(report.text).toMatch(/\nFailed against the baseline\. .* To fix: shop\.cjs:3\.\n$/);
});

test.each(["show", "display"])("gate: one more round trip fails in the route %s, and names its line", async (name) => {
  const source = SHOP.replace("show: async () => {", `${name}: async () => {\n    await kv.get(["terms"]);`);
  const { ok, text } = await gate(source, STEPS.with(2, name));
  expect(text).toContain(
    `Regression: POST /${name} makes 2 sequential round trips, up from 1: it makes more calls at shop.cjs:17\n`,
  );
  expect(ok).toBe(false);
});

test("gate: a line that no test reaches any more fails, until it is removed", async () => {
  const steps = ["buy ada", "show"];
  const { ok, text } = await gate(SHOP, steps);
  expect(text).toMatch(/Regression: shop.cjs:14 < \S+ was searched in POST \/rename, and is no longer searched\n/);
  expect(ok).toBe(false);
  expect(await gate(SHOP.replace(/ {2}rename:.*?\n {2}},\n/s, ""), steps)).toMatchObject({ ok: true, regressions: [] });
});

const SETTINGS = `const save = async (kv, key) => {
  await kv.set([key], 1);
};
module.exports = (kv) => ({
  settings: async (role) => {
    if (role === "admin") {
      await save(kv, "adminTheme");
    } else {
      await save(kv, "theme");
    }
  },
});
`;

test("gate: a branch that writes through a shared helper must stay searched, until it is removed", async () => {
  const search = async (source: string, steps: string[]) => {
    const application = checkOut(source);
    return await replay(application, await record(application, steps));
  };
  const both = ["settings admin", "settings user"];
  const old = baselineOf(await search(SETTINGS, both), { accept: [] }, directory);
  const regressionsOf = async (source: string, steps: string[]) =>
    compareWithBaseline(await search(source, steps), old, directory).regressions?.map((it) => it.replaceAll(file, ""));
  expect(await regressionsOf(`\n${SETTINGS}`, ["settings user"])).toEqual([
    ":3 < :8 was searched in POST /settings, and is no longer searched",
  ]);
  expect(await regressionsOf(SETTINGS.replace('await save(kv, "adminTheme");', ""), both)).toEqual([]);
  const extracted = SETTINGS.replace('await save(kv, "theme");', "await saveTheme(kv);");
  expect(
    await regressionsOf(`${extracted}async function saveTheme(kv) {\n  await save(kv, "theme");\n}`, both),
  ).toEqual([]);
});

test("gate: the id of an earlier release still accepts its race", async () => {
  const application = checkOut(SHOP);
  const report = await replay(application, await record(application, STEPS), {
    accept: ["lost-update:POST /buy:shop"],
  });
  expect(report).toMatchObject({ ok: true, warnings: [] });
});

test("gate: a missing or damaged baseline is an error", () => {
  const path = join(directory, "damaged.json");
  expect(() => readBaseline(path)).toThrow("there is no such file");
  writeFileSync(path, readFileSync(join(directory, "baseline.json"), "utf8").replace('"searched"', '"serached"'));
  expect(() => readBaseline(path)).toThrow(/cannot read the baseline .*searched/);
});
