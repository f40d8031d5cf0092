// Draws scripts with a planted failure, and their correct twins. Each script writes a tally of its own failures, which decides its
// verdict without any of kvorum's code.
import { createPrng, type Prng } from "@kvorum/base";

const KINDS = [
  "exception",
  "returned 500",
  "handler",
  "invalid commit",
  "stale read",
  "rejection",
  "timer",
  "job",
  "cron job",
  "measurement",
] as const;
/** No bound allows an uncaught error. */
const UNCAUGHT: readonly string[] = ["rejection", "timer"];
const CALLS = ["write", "strong", "eventual", "session", "list", "watch"] as const;
/** How the code gives up on a slow call, and continues, before it meets its condition. */
const ABANDONED_CALLS = [null, "cancelled", "timed out"] as const;
const [PRIMARY, REPLICA] = ["us-east-1", "eu-west-1"] as const;
const FAULTS = [
  null,
  { kind: "partition", a: REPLICA },
  { kind: "kill", target: "leader" },
  { kind: "pause", target: "leader" },
] as const;
const [FAULT_MS, INJECTION_MS_MAX, RECOVERY_MS_MIN] = [700, 100, 4_900];

export interface Plan {
  readonly name: string;
  readonly kind: (typeof KINDS)[number];
  /** A fixed twin meets the same condition and handles it. A bounded one fails as the planted script does, and expects that. */
  readonly variant: "planted" | "fixed" | "bounded";
  readonly calls: readonly (typeof CALLS)[number][];
  readonly abandonedCall: (typeof ABANDONED_CALLS)[number];
  /** Null without a fault. Since the start of the load. */
  readonly faultAtMs: number | null;
  /** The condition occurs in every nth operation, from this one on. */
  readonly every: number;
  readonly first: number;
  readonly settings: object;
  readonly region: string;
  readonly lagMs: number;
  /** A planted script's expectations bound other failures than its own. */
  readonly expectations: readonly object[];
}

export function drawPlans(seed: number): { readonly planted: Plan; readonly twin: Plan } {
  const random = createPrng(seed, "planted failures");
  const kind = KINDS[seed % KINDS.length] ?? "exception";
  const fault = pick(random, [null, ...FAULTS]);
  const faultAtMs = random.integer(600, 1_200);
  const workload = { job: "queue-handler", "cron job": "cron-tick" }[kind as string] ?? "work";
  const shared = {
    kind,
    calls: Array.from({ length: random.integer(1, 3) }, () => pick(random, CALLS)),
    abandonedCall: pick(random, ABANDONED_CALLS),
    faultAtMs: fault === null ? null : faultAtMs,
    every: pick(random, [1, 2, 5, 1_000]),
    first: random.integer(0, 7),
    region: kind === "stale read" ? REPLICA : pick(random, [PRIMARY, REPLICA]),
    lagMs: pick(random, [0, 700]),
    settings: {
      warmup: pick(random, ["0s", "500ms"]),
      timeline: fault === null ? [] : [{ at: `${faultAtMs}ms`, for: `${FAULT_MS}ms`, fault }],
    },
  };
  const ofFunction = { metric: "function.failedPercent", workload, atMost: 100 };
  const ofAll = { metric: "operations.failedPercent", atMost: 100 };
  const bound = kind === "measurement" ? ofAll : pick(random, workload === "work" ? [ofFunction, ofAll] : [ofFunction]);
  const other = { ...ofFunction, workload: "other" };
  const unrelated = UNCAUGHT.includes(kind) ? bound : workload === "work" ? other : ofAll;
  const variant = UNCAUGHT.includes(kind) ? "fixed" : pick(random, ["fixed", "bounded"] as const);
  return {
    planted: { ...shared, name: `planted-${seed}`, variant: "planted", expectations: pick(random, [[], [unrelated]]) },
    twin: { ...shared, name: `twin-${seed}`, variant, expectations: variant === "bounded" ? [bound] : [] },
  };
}

/** The script NAME.mjs and its application. They append a line to NAME.tally for each operation or attempt that ends. */
export function filesOf(plan: Plan): Record<string, string> {
  return {
    [`${plan.name}.mjs`]: scriptOf(plan),
    [`${plan.name}-app.mjs`]: applicationOf(plan),
    [`${plan.name}.tally`]: "",
  };
}

/**
 * By the last attempt of each operation and job. A failure after an abandoned call is excused if that call met the fault.
 * @returns null if only the exact time of the injection, or of the recovery, could decide
 */
export function findVerdict({ faultAtMs }: Plan, tally: string): "passes" | "fails" | null {
  const lines = tally.split("\n").map((line) => line.split(" "));
  const last = new Map(lines.map(([id, result, atMs]) => [id, { result, atMs: Number(atMs) }]));
  const faultFromMs = (last.get("load")?.atMs ?? 0) + (faultAtMs ?? Infinity);
  const verdicts = [...last.values()].map(({ result, atMs }) => {
    if (result === "own" || (result === "abandoned" && atMs < faultFromMs - 2)) {
      return "fails";
    }
    const isInFault = atMs > faultFromMs + INJECTION_MS_MAX && atMs < faultFromMs + FAULT_MS + RECOVERY_MS_MIN;
    return result !== "abandoned" || isInFault ? "passes" : null;
  });
  return verdicts.includes("fails") ? "fails" : verdicts.includes(null) ? null : "passes";
}

function scriptOf(plan: Plan): string {
  return `import { appendFileSync } from "node:fs";
import { defineScenario } from "kvorum/scenario";
const plan = ${JSON.stringify(plan)};
const work = { kind: "function", clientRegion: plan.region, ratePerSecond: 5, arrivals: "fixed" };
export const scenario = defineScenario({
  name: plan.name, duration: "2s", startDate: "2030-01-01T00:00:50Z", ...plan.settings, expectations: plan.expectations,
  setup: () => plan.kind === "cron job" && new Promise((resolve) => setTimeout(resolve, 59_000 - (Date.now() % 60_000))),
  topology: { name: "two", primaryRegion: "${PRIMARY}", regions: [
    { region: "${PRIMARY}", datacenters: ["a", "b", "c"] },
    { region: "${REPLICA}", datacenters: ["d"], replicationDelayMs: plan.lagMs },
  ] },
  application: () => import("./${plan.name}-app.mjs"),
  workloads: [
    { ...work, name: "work", run: (kv, { app, number }) => app.work(kv, number, app) },
    { ...work, name: "other", ratePerSecond: 1, run: (kv) => kv.set(["other"], 1) },
  ],
}, async ({ app, measure, nowMs, until }) => {
  appendFileSync(plan.name + ".tally", "load started " + (Date.now() - nowMs()) + "\\n");
  for (let number = 0; plan.kind === "measurement" && number < 8; number++) {
    await until(250 * number);
    await measure("${PRIMARY}", "write", () => app.fetch("/" + number));
  }
});`;
}

/** Any other failed call than the abandoned one ends its operation at once. */
function applicationOf(plan: Plan): string {
  return `import { appendFileSync } from "node:fs";
import { createServer } from "node:http";
import { openKv } from "kvorum";
const plan = ${JSON.stringify(plan)};
const store = await Deno.openKv();
const limits = { timeoutMs: 400 };
const isFixed = plan.variant === "fixed";
const isDue = (number) => number >= plan.first && (number - plan.first) % plan.every === 0;
const tally = (id, result) => appendFileSync(plan.name + ".tally", id + " " + result + "\\n");
// Unlike Deno's handle, it takes a signal.
const sdk = await openKv();
const abandonedAtMs = new Map();
async function abandonCall(id) {
  const options = plan.abandonedCall === "cancelled" ? { signal: AbortSignal.timeout(1) } : { timeoutMs: 1 };
  abandonedAtMs.delete(id);
  if (plan.abandonedCall) await sdk.set(["slow"], 1, options).catch(() => abandonedAtMs.set(id, Date.now()));
}
// No failed call excuses an invalid commit or an uncaught error.
const isExcusable = !["invalid commit", "rejection", "timer"].includes(plan.kind);
const tallyFailure = (id) => tally(id, isExcusable && abandonedAtMs.has(id) ? "abandoned " + abandonedAtMs.get(id) : "own");
const fail = (id) => { tallyFailure(id); throw new TypeError("planted"); };
const broken = (id) => (error) => { tally(id, "broken"); throw error; };
const CALLS = {
  write: (kv) => kv.set(["a"], 1, limits),
  strong: (kv) => kv.get(["a"], limits),
  eventual: (kv) => kv.get(["a"], { ...limits, consistency: "eventual" }),
  session: (kv) => kv.get(["a"], { ...limits, consistency: "session" }),
  list: (kv) => Array.fromAsync(kv.list({ prefix: [] }, limits)),
  watch: async (kv) => { const reader = kv.watch([["a"]], { consistency: "strong" }).getReader(); await reader.read(); await reader.cancel(); },
};
const CONDITIONS = {
  exception: (kv, id) => isFixed ? Promise.reject(new TypeError("handled")).catch(() => {}) : fail(id),
  "returned 500": (kv, id) => (isFixed || tallyFailure(id), new Response(null, { status: isFixed ? 404 : 500 })),
  "invalid commit": async (kv, id) => {
    await kv.set(["sum", id], isFixed ? new Deno.KvU64(1n) : 1, limits);
    await kv.atomic().sum(["sum", id], 1n).commit().catch((error) => /non-U64/.test(error.message) ? fail(id) : broken(id)(error));
  },
  "stale read": async (kv, id) => {
    await kv.set(["order", id], 1, limits);
    const { value } = await kv.get(["order", id], { ...limits, consistency: isFixed ? "strong" : "eventual" });
    return value ?? fail(id);
  },
  rejection: (kv, id) => void (isFixed ? Promise.reject(new TypeError("handled")).catch(() => {}) : (async () => fail(id))()),
  timer: (kv, id) => new Promise((resolve) => setTimeout(() => (resolve(), isFixed || fail(id)), 10)),
};
export async function work(kv, number, app) {
  for (const call of plan.calls) await CALLS[call](kv);
  if (plan.kind === "job") await kv.enqueue(number, { backoffSchedule: [50, 50] });
  if (plan.kind === "handler") await app.fetch("/" + number);
  if (plan.kind in CONDITIONS) await abandonCall(number);
  return isDue(number) ? await CONDITIONS[plan.kind]?.(kv, number) : undefined;
}
createServer(async ({ url }, response) => {
  const number = Number(url.slice(1));
  await abandonCall(number);
  const isStored = await store.set(["page"], number).then(() => true, () => false);
  if (isStored && isDue(number) && !isFixed) tallyFailure(number);
  response.writeHead(!isStored ? 503 : !isDue(number) ? 200 : isFixed ? 404 : 500).end();
}).listen(8000, "127.0.0.1");
// The fixed job fails too, but only once in each region, and so has attempts left.
const failed = new Set();
async function job(id, isFailing) {
  await abandonCall(id);
  await store.set(["done", id], true).catch(broken(id));
  if (isFailing && !(isFixed && failed.has(id))) failed.add(id), fail(id);
  tally(id, "ok");
}
if (plan.kind === "job") store.listenQueue((number) => job(number, isDue(number)));
if (plan.kind === "cron job") Deno.cron("tick", "* * * * *", { backoffSchedule: [50, 50] }, () => job("tick", true));`;
}

function pick<T>(random: Prng, choices: readonly T[]): T {
  return choices[random.integer(0, choices.length - 1)] as T;
}
