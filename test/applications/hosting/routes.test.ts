// The routes of a script's application: their names, and how expectations, sweeps and comparisons refer to them.
import type { Comparison, Report } from "@kvorum/scenario";
import { expect, test } from "vitest";
import { PROGRAM, Project } from "./project.ts";
import { DENO, run, script } from "./run-script.ts";

const namesOf = ({ routes = [] }: Report): readonly string[] => [...new Set(routes.map(({ name }) => name))];
const walk = (body: string): string => `work("visit", async (_, { app, appIn, number }) => { ${body} })`;

const SHOP = `const kv = await Deno.openKv();
  const cache = new Map();
  export default { async fetch({ url, method }) {
    const [, noun, id] = new URL(url).pathname.split("/");
    if (method === "POST") await kv.set(["cart"], (await kv.get(["cart"])).value);
    else if (id === "new") await kv.get([noun, "new"]); // as in router.get("/product/new")
    else if (!cache.has(id)) cache.set(id, await kv.get([noun, id], { consistency: "eventual" }));
    return new Response("ok");
  } };`;

test.for([
  ["Node", {}],
  ["Deno", DENO],
] as const)(
  "on %s, a path's keys name its route, whatever the script spells out or a cache answers",
  async ([, files]) => {
    const { report, problems, summary } = await run({
      ...files,
      "app.ts": SHOP,
      "load.ts": script(`setup: (_, { app }) => app.fetch("/setup", { method: "POST" }),
      workloads: [${walk('await app.fetch("/product/tea"); await app.fetch("/product/new"); await app.fetch("/cart", { method: "POST" });')}]`),
    });
    expect(problems).toEqual([]);
    expect(report.routes).toMatchObject([
      { name: "GET /product/:id", routeMs: { count: 4 }, weakestRead: "eventual", roundTrips: { max: 0 } },
      { name: "GET /product/new", routeMs: { count: 4 }, weakestRead: "strong", roundTrips: { max: 1 } },
      { name: "POST /cart", routeMs: { count: 4 }, roundTrips: { max: 2 } },
    ]);
    expect(summary).toContain("| p50 (p99) | Virginia | round trips | weakest read | failed |");
  },
);

test("the rows are bounded, and keep the most frequent routes and every request", async () => {
  const { report } = await run({
    "app.ts": `const kv = await Deno.openKv();
      export default { fetch: async () => Response.json(await kv.get(["a"])) };`,
    "load.ts": script(
      `workloads: [${walk(`for (const letter of "abcdefghijklmnopqrstuvwxyz") await app.fetch("/" + letter + "wxyz"[number]);
      await app.fetch("/home");`)}]`,
    ),
  });
  expect(namesOf(report)).toHaveLength(51);
  expect(namesOf(report)).toContain("GET /home");
  expect(report.routes?.at(-1)).toMatchObject({ name: "(other routes)", routeMs: { count: 4 * 26 - 49 } });
});

test("a rare route keeps its row if an expectation names it", async () => {
  const { problems } = await run({
    "app.ts": `const kv = await Deno.openKv();
      export default { fetch: async () => Response.json(await kv.get(["a"])) };`,
    "load.ts": script(
      `workloads: [${walk(`const paths = [..."abcdefgh"].flatMap((a) => [..."stuvwxyz"].map((b) => "/" + a + b));
      await Promise.all([...paths, ...(number === 1 ? ["/rare"] : [])].map((path) => app.fetch(path)));`)}],
      expectations: [{ metric: "route.roundTrips", route: "GET /rare", equals: 1 }]`,
    ),
  });
  expect(problems.filter((it) => it.includes("/rare"))).toEqual([]);
});

test("the lag search tells one status of two routes apart, beside a route that always has it", async () => {
  const visit = `const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
    await app.fetch("/favicon.ico");
    await app.fetch("/tickets/" + number, { method: "POST" });
    await pause(300);
    await app.fetch("/tickets/" + number);
    await pause(400);
    await app.fetch("/history/" + number);`;
  using project = new Project({
    "app.ts": `const kv = await Deno.openKv();
      export default { async fetch({ url, method }) {
        const [, noun, id] = new URL(url).pathname.split("/");
        if (method === "POST") return Response.json(await kv.set(["ticket", id], 1));
        const { value } = await kv.get(["ticket", id ?? "none"], { consistency: "eventual" });
        return new Response(null, { status: value === null ? 404 : 200 });
      } };`,
    "load.ts": script(`topology: "us-east4,europe-west3", duration: "2s",
      workloads: [{ ...${walk(visit)}, clientRegion: "europe-west3" }]`),
  });
  const words = "sweep load.ts --find lag=200ms..1s --seeds 1..1 --out sweep".split(" ");
  const { stdout } = await project.run(["node", PROGRAM, ...words]);
  expect(stdout).toMatch(
    /up to 3\d\d ms.*404 from GET \/tickets\/:id.*limit is 7\d\d ms.*404 from GET \/history\/:id/s,
  );
  expect(stdout).toMatch(/even without added lag:\n- .* 404 from GET \/favicon\.ico/);
});

test("a sweep whose application cannot start shows what it printed, on a console with all its members", async () => {
  using project = new Project({
    "app.ts": `console.timeStamp(); console.error("Set the key first", typeof console.Console); process.exit(1);`,
    "load.ts": script(`topology: "us-east4,europe-west3", workloads: [${walk('await app.fetch("/");')}]`),
  });
  const { stderr } = await project.run(["node", PROGRAM, ..."sweep load.ts --find lag --seeds 1..1".split(" ")]);
  expect(stderr).toContain("Set the key first function");
});

test("a request fails if it breaks or never ends, and an event stream ends with its headers", async () => {
  const { report } = await run({
    "app.ts": `const kv = await Deno.openKv();
      const bodies = {
        "/broken": () => new Response(new ReadableStream({ pull: (it) => it.error(new Error("broken")) })),
        "/events": () => new Response(new ReadableStream(), { headers: { "content-type": "text/event-stream" } }),
        "/streamed": () => new Response(new ReadableStream({ async pull(it) { await kv.get(["a"]); it.close(); } })),
        "/stuck": () => new Promise(() => {}),
        "/inner": () => new Response(),
        "/outer": () => fetch("http://localhost/inner"),
      };
      export default { async fetch({ url }) { await kv.get(["a"]); return bodies[new URL(url).pathname](); } };`,
    "load.ts": script(
      `workloads: [${walk(`for (const path of ["/broken", "/events", "/streamed", "/outer"]) await app.fetch(path);
      await app.fetch("/stuck");`)}]`,
    ),
  });
  expect(report.routes).toMatchObject([
    { name: "GET /broken", failed: 4 },
    { name: "GET /events", failed: 0, routeMs: { count: 4, max: expect.toSatisfy((ms) => ms < 10) } },
    { name: "GET /streamed", failed: 0, roundTrips: { p50: 2 } },
    { name: "GET /outer", failed: 0, roundTrips: { p50: 2 } },
    { name: "GET /stuck", failed: 4 },
  ]);
});

test("a request that a fault cuts short fails in its route's row, in its phase and its copy's region", async () => {
  const bounds = [
    { metric: "route.failed", route: "GET /users/:id", phase: "before", equals: 0 },
    { metric: "route.failedPercent", route: "GET /users/:id", phase: "cut", region: "europe-west3", equals: 100 },
    { metric: "routeMs", route: "GET /users/:id", percentile: "p99", below: 1_000_000 },
  ];
  const { report, problems } = await run({
    "app.ts": `const kv = await Deno.openKv();
      export default { async fetch({ url }) {
        await kv.get(["session"]);
        return Response.json(await kv.get(["users", url.split("/").at(-1)]));
      } };`,
    "load.ts": script(`topology: "us-east4,europe-west3", duration: undefined,
      phases: [{ name: "before", duration: "1s" }, { name: "idle", duration: "1s", recorded: false }, { name: "cut", duration: "1s" }],
      timeline: [{ at: "1900ms", fault: { kind: "partition", a: "europe-west3" } }],
      workloads: [{ ...${walk('await appIn("europe-west3").fetch("/users/u" + number);')}, phases: ["before", "cut"] }],
      expectations: ${JSON.stringify(bounds)}`),
  });
  expect(report.routes).toMatchObject([{ name: "GET /users/:id", region: "europe-west3", failed: 4 }]);
  expect(problems).toContain(
    "GET /users/:id routeMs p99 < 1000000 ms: 4 of 8 operations failed, and the p99 is among them",
  );
  expect(report.checks.find(({ name }) => name.includes("routeMs"))?.violation).toMatchObject({
    regions: ["europe-west3"],
    fromMs: expect.toSatisfy((ms) => ms >= 2_000 && ms < 2_500),
    faults: [0],
  });
});

const TWO_REGIONS = `topology: "us-east4,europe-west3",
  workloads: [{ ...${walk('await app.fetch("/product/" + number); await app.fetch("/cart", { method: "POST" });')},
    ratePerSecond: 10, clientRegion: ["us-east4", "europe-west3"] }]`;

test("an expectation without a region bounds the slowest, and one on an unknown route lists the routes", async () => {
  const bounds = [
    { metric: "routeMs", route: "POST /cart", region: "us-east4", percentile: "p50", below: 20 },
    { metric: "routeMs", route: "POST /cart", percentile: "p50", below: 20 },
    { metric: "route.roundTrips", route: "POST /cart", equals: 2 },
    { metric: "route.failed", route: "GET /product/:slug", equals: 0 },
  ];
  const { problems } = await run({
    "app.ts": SHOP,
    "load.ts": script(`${TWO_REGIONS}, expectations: ${JSON.stringify(bounds)}`),
  });
  expect(problems).toEqual([
    expect.stringMatching(/^POST \/cart routeMs p50 < 20 ms: found 1\d\d ms/),
    "GET /product/:slug route.failed = 0: nothing was measured; the routes of this run are GET /product/:id, POST /cart",
  ]);
});

test("a sweep shows the routes that expectations name first, and a comparison has a row per route", async () => {
  const bound = '{ metric: "route.failed", route: "GET /product/:id", equals: 0 }';
  using project = new Project({ "app.ts": SHOP, "load.ts": script(`${TWO_REGIONS}, expectations: [${bound}]`) });
  const kvorum = async (words: string): Promise<string> =>
    (await project.run(["node", PROGRAM, ...words.split(" ")])).stdout;
  expect(await kvorum("sweep load.ts --placement --seeds 1..1 --out sweep")).toMatch(
    /^primaryRegion +GET \/product\/:id +POST \/cart\n1\. \S+ +1\.\d \(1\.\d\) +1\d\d \(1\d\d\)$/m,
  );
  expect(project.read("sweep/sweep.csv")).toContain("europe-west3.POST /cart routeMs.p99");
  expect(project.read("sweep/sweep.html")).toContain("<h2>Routes</h2>");
  await kvorum("run load.ts --on sim --out a");
  await kvorum("run load.ts --on sim --out b --set topology.links.us-east4:europe-west3.rttMs=200");
  expect(project.read("a/report.html")).toContain('<th scope="row">POST /cart</th>');
  const { figures }: Comparison = JSON.parse(await kvorum("report compare a b --json"));
  const changed = figures.filter(({ figure, p50 }) => figure.endsWith(" routeMs") && p50?.beyondNoise);
  expect(changed).toMatchObject([{ region: "europe-west3", figure: "POST /cart routeMs" }]);
});
