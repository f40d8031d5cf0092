// The search on generated routes whose answers are known. KVORUM_ROUTE_SEEDS=1..250 tries 500 routes.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { mustExist } from "@kvorum/base";
import { afterAll, expect, test } from "vitest";
import { breaksOnDeno, type GeneratedRoute, loadRoute, twinsOf, type Verdict, verdictOf } from "./generated-routes.ts";
import { type Application, record, replay } from "./replayed-application.ts";

const [first = 1, last = first] = (process.env.KVORUM_ROUTE_SEEDS ?? "1..4").split("..").map(Number);
const routes = Array.from({ length: last - first + 1 }, (_, i) => twinsOf(first + i)).flat();
const directory = mkdtempSync(join(tmpdir(), "kvorum-routes-"));

afterAll(() => rmSync(directory, { recursive: true }));

test("generated routes: no false pass or wrong line, at most 1% false races, and at most 5% not checked", {
  timeout: routes.length * 20_000,
}, async ({ annotate }) => {
  const labels: Record<Verdict, string[]> = {
    right: [],
    "false pass": [],
    "false race": [],
    "wrong line": [],
    "not checked": [],
  };
  for (const route of routes) {
    labels[await search(route)].push(route.label);
  }
  const summary = JSON.stringify({ ...labels, right: labels.right.length }, null, 2);
  await annotate(summary);
  expect(labels["false pass"].length, summary).toBe(0);
  expect(labels["wrong line"].length, summary).toBe(0);
  expect(labels["false race"].length, summary).toBeLessThanOrEqual(0.01 * routes.length);
  expect(labels["not checked"].length, summary).toBeLessThanOrEqual(0.05 * routes.length);
});

test.for([
  ["finds a lost field among values that cycle in memory", 2035, true, "right"],
  ["passes a retry beside a middleware's overwrite", 2037, false, "right"],
  ["passes a list that a retry repeats", 2064, false, "right"],
  ["passes a retry that draws a whole cycle of values", 2072, false, "right"],
  ["blames the decision, and not a middleware's overwrite", 2116, true, "right"],
  ["blames the decision if a timer precedes each commit", 3035, true, "right"],
  ["finds an entry that a retry loses among ids from memory", 4100, true, "right"],
  ["blames a decision on a list", 5050, true, "right"],
  ["does not pass an outdated decision whose value is opaque", 6136, true, "not checked"],
  ["reports no race that memory may have caused", 7043, false, "not checked"],
] as const)("generated routes: the search %s", async ([, seed, isRacy, verdict]) => {
  const [racy, safe] = twinsOf(seed);
  expect(await search(mustExist(isRacy ? racy : safe, "a twin"))).toBe(verdict);
});

async function search(route: GeneratedRoute): Promise<Verdict> {
  const create = loadRoute(route, directory);
  expect(await breaksOnDeno(route, create), route.label).toBe(route.isRacy);
  let started: ReturnType<typeof create> | undefined;
  const application: Application = (kv) => {
    started = create(kv);
    const { routes, onMessage } = started;
    void (onMessage && kv.listenQueue(async (message) => void (await onMessage(message))));
    return routes;
  };
  const recording = await record(
    application,
    route.recorded.map((request) => request.join(" ")),
    async () => await started?.settled(),
  );
  return verdictOf(route, await replay(application, recording, { runs: 24, isPairsOnly: true }));
}
