// Draws an application whose routes make known calls, on links of known length. What each row of its report must say follows by
// arithmetic, without any of kvorum's code.
import { createPrng, type Prng } from "@kvorum/base";

/** Each takes `key`. A step waits for one round trip, except that a chain waits for two and an unawaited write for none. */
const STEPS = {
  eventual: { code: 'await kv.get(key, { consistency: "eventual" });', local: 1, remote: 0, read: "eventual" },
  strong: { code: "await kv.get(key);", local: 0, remote: 1, read: "strong" },
  write: { code: "await kv.set(key, 1);", local: 0, remote: 1, read: null },
  parallel: { code: "await Promise.all([kv.get(key), kv.get([...key, 1])]);", local: 0, remote: 1, read: "strong" },
  chains: {
    code: "await Promise.all([kv.get(key), kv.get(key).then(() => kv.set(key, 2))]);",
    local: 0,
    remote: 2,
    read: "strong",
  },
  list: {
    code: 'await Array.fromAsync(kv.list({ prefix: key }, { consistency: "eventual", limit: 1 }));',
    local: 1,
    remote: 0,
    read: "eventual",
  },
  later: { code: "setTimeout(() => kv.set([...key, 2], 1), 400);", local: 0, remote: 0, read: null },
} as const;

/** The last segment of a path, from the number `n` of the visit. */
const IDS = {
  none: null,
  number: "n",
  uuid: "crypto.randomUUID()",
  word: '["tea", "coffee", "cocoa"][n % 3]',
  slug: '"green-tea-" + "abcdefghijklmnopqrstuvwxyz"[n % 26]',
} as const;

const SERVERS = {
  fetch: "export default { fetch: async ({ method, url }) => new Response(null, await handle(method, url)) };",
  http: `import { createServer } from "node:http";
    createServer(async ({ method, url }, response) => {
      const { status, headers } = await handle(method, url);
      response.writeHead(status, headers).end("done");
    }).listen(0);`,
} as const;

const NOUNS = ["products", "orders", "users", "reviews", "carts", "coupons"];
const REGIONS = ["north", "south", "east", "west"];
const LOCAL_RTT_MS = 2;
const VISITS = 8;

interface Route {
  readonly method: string;
  readonly noun: string;
  readonly id: keyof typeof IDS;
  readonly steps: readonly (keyof typeof STEPS)[];
  /** The handler's own time, after its calls. */
  readonly workMs: number;
  /** It answers with 503 in the visits below this number. */
  readonly failures: number;
  /** It redirects to the next route, which the script then does not request itself. */
  readonly redirects: boolean;
}

export interface Plan {
  readonly name: string;
  readonly server: keyof typeof SERVERS;
  /** The round-trip time of each region to the first, which is the primary. */
  readonly rttsMs: readonly number[];
  readonly routes: readonly Route[];
}

export interface ExpectedRow {
  readonly name: string;
  readonly region: string;
  readonly durationMs: number;
  readonly succeeded: number;
  readonly failed: number;
  readonly roundTrips: number;
  readonly weakestRead: string | null;
}

export function drawPlan(seed: number): Plan {
  const random = createPrng(seed, "routes");
  const nouns = NOUNS.slice(0, random.integer(1, NOUNS.length));
  const routes: Route[] = [];
  for (const noun of nouns) {
    const id = pick(random, namesOf(IDS));
    const isTarget = routes.at(-1)?.redirects === true;
    const failures = pick(random, [0, 0, 0, 1, 3]);
    const steps = Array.from({ length: random.integer(0, 4) }, () => pick(random, namesOf(STEPS)));
    routes.push({
      method: isTarget ? "GET" : pick(random, ["GET", "POST", "PUT", "DELETE"]),
      noun,
      id,
      // Only a key tells that a word is an identifier, and a function must use the cluster.
      steps:
        id === "word" || id === "slug" || noun === nouns[0] ? [pick(random, ["eventual", "write"]), ...steps] : steps,
      workMs: random.integer(5, 60),
      failures,
      redirects: failures === 0 && noun !== nouns.at(-1) && random.float() < 0.25,
    });
  }
  const remote = Array.from({ length: random.integer(1, 3) }, () => random.integer(20, 300));
  return { name: `routes-${seed}`, server: pick(random, namesOf(SERVERS)), rttsMs: [LOCAL_RTT_MS, ...remote], routes };
}

export function expectedRowsOf({ routes, rttsMs }: Plan): readonly ExpectedRow[] {
  return routes.flatMap(({ method, noun, id, steps, workMs, failures }) => {
    const count = (kind: "local" | "remote"): number => steps.reduce((sum, step) => sum + STEPS[step][kind], 0);
    const reads = steps.map((step) => STEPS[step].read);
    return rttsMs.map((rttMs, i) => ({
      name: `${method} /${noun}${id === "none" ? "" : "/:id"}`,
      region: `${REGIONS[i]}`,
      durationMs: workMs + count("local") * LOCAL_RTT_MS + count("remote") * rttMs,
      succeeded: VISITS - failures,
      failed: failures,
      roundTrips: count("remote"),
      weakestRead: reads.includes("eventual") ? "eventual" : reads.includes("strong") ? "strong" : null,
    }));
  });
}

export function filesOf(plan: Plan): Record<string, string> {
  return { [`${plan.name}-app.mjs`]: applicationOf(plan), [`${plan.name}.mjs`]: scriptOf(plan) };
}

function urlOf({ noun, id }: Route): string {
  return `"/${noun}"${IDS[id] === null ? "" : ` + "/" + ${IDS[id]}`} + "?n=" + n`;
}

function applicationOf({ routes, server }: Plan): string {
  const cases = routes.map(({ method, noun, steps, workMs, failures, redirects }, i) => {
    const next = redirects ? routes[i + 1] : undefined;
    return `if (method === "${method}" && noun === "${noun}") {
        ${steps.map((step) => STEPS[step].code).join("\n")}
        await new Promise((resolve) => setTimeout(resolve, ${workMs}));
        return ${next ? `{ status: 303, headers: { location: ${urlOf(next)} } }` : `{ status: n < ${failures} ? 503 : 200 }`};
      }`;
  });
  return `const kv = await Deno.openKv();
    async function handle(method, url) {
      const { pathname, searchParams } = new URL(url, "http://app");
      const [, noun, id = "all"] = pathname.split("/");
      const [key, n] = [[noun, id], Number(searchParams.get("n"))];
      ${cases.join("\n")}
    }
    ${SERVERS[server]}`;
}

function scriptOf({ name, routes, rttsMs }: Plan): string {
  const regions = REGIONS.slice(0, rttsMs.length);
  // No detour through another region is shorter than a direct link.
  const links = regions.flatMap((a, i) =>
    regions.slice(0, i).map((b, j) => ({ a, b, rttMs: (rttsMs[i] ?? 0) + (j === 0 ? 0 : (rttsMs[j] ?? 0)) })),
  );
  const topology = {
    name,
    primaryRegion: regions[0],
    regions: regions.map((region) => ({ region, datacenters: [`${region}-a`] })),
    intraRegionRttMs: LOCAL_RTT_MS,
    links,
    profile: { jitterMs: 0, spikeProbability: 0 },
    machine: { writeCpuMs: 0, readCpuMs: 0, flushMs: 0, cpuBytesPerSecond: 1e10, diskBytesPerSecond: 1e10 },
  };
  const requests = routes.flatMap((route, i) =>
    routes[i - 1]?.redirects ? [] : `await app.fetch(${urlOf(route)}, { method: "${route.method}" });`,
  );
  return `import { defineScenario } from "kvorum/scenario";
    export const scenario = defineScenario({
      name: "${name}", topology: ${JSON.stringify(topology)}, duration: "${VISITS / 4}s",
      application: () => import("./${name}-app.mjs"),
      workloads: [{ kind: "function", name: "visit", clientRegion: ${JSON.stringify(regions)}, ratePerSecond: 4, arrivals: "fixed",
        run: async (_, { app, number: n }) => { ${requests.join("\n")} } }],
      expectations: [{ metric: "function.failedPercent", workload: "visit", below: 50 }],
    });`;
}

function namesOf<Name extends string>(table: Readonly<Record<Name, unknown>>): readonly Name[] {
  return Object.keys(table) as Name[];
}

function pick<const T>(random: Prng, choices: readonly T[]): T {
  return choices[random.integer(0, choices.length - 1)] as T;
}
