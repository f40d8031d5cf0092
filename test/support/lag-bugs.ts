// Draws a script with one to three bugs of stale reads. Each writes a key, pauses, and reads it from the nearest replica, so it fails
// once the lag exceeds the acknowledgement's way to the client plus the pause. No code of kvorum takes part in that arithmetic.
import { createPrng, type Prng } from "@kvorum/base";

interface PlantedBug {
  /** In the client region that meets it first. */
  readonly limitMs: number;
  /** A part of the line that reports it. */
  readonly symptom: string;
}

/** What a stale read ends in, as a statement on `value`. The search tells only the first two apart in a play. */
const SYMPTOMS: readonly ((i: number) => { readonly code: string; readonly symptom: string })[] = [
  (i) => ({ code: `assert.ok(value, "${NOUNS[i]} is missing");`, symptom: `${NOUNS[i]} is missing` }),
  (i) => ({ code: `value.${NOUNS[i]}.length;`, symptom: `reading '${NOUNS[i]}'` }),
  (i) => ({ code: `mustHave(value, "${NOUNS[i]} is gone");`, symptom: `${NOUNS[i]} is gone` }),
  (i) => ({ code: `if (!value) return new Response(null, { status: ${401 + i} });`, symptom: `status ${401 + i}` }),
  (i) => ({ code: `if (!value) return new Response(null, { status: ${501 + i} });`, symptom: `status ${501 + i}` }),
];
const NOUNS = ["cart", "order", "invoice"];
const REGIONS = ["near", "far"];

/**
 * The bugs are in a function each, or steps of one function or of the play. There a failure ends the later steps, so those have the
 * lower limits, and are a factor of 2.5 apart: the search promises no more.
 * @param options.bugsMax the other bugs are fixed, and the script is otherwise the same
 * @returns the bugs with the lowest limit first
 */
export function drawLagBugs(
  seed: number,
  { bugsMax } = { bugsMax: 3 },
): { readonly script: string; readonly bugs: readonly PlantedBug[] } {
  const prng = createPrng(seed, "lag bugs");
  const shape = pick(prng, ["functions", "functions", "steps", "play"] as const);
  const rttsMs = [prng.integer(20, 100), prng.integer(100, 300)];
  const clients = shape === "play" ? [pick(prng, REGIONS)] : pick(prng, [["near"], ["far"], REGIONS]);
  const oneWayMs = Math.min(...clients.map((region) => (rttsMs[REGIONS.indexOf(region)] ?? 0) / 2));
  let limitMs = prng.integer(200, 500);
  const bugs = Array.from({ length: 1 + (seed % 3) }, (_, i) => {
    limitMs = Math.round(limitMs * (i === 0 ? 1 : (shape === "functions" ? 1.15 : 2.6) + 1.5 * prng.float()));
    const { code, symptom } = pick(prng, shape === "play" ? SYMPTOMS.slice(0, 2) : SYMPTOMS)(i);
    const step = `{\n  const value = await readBack(kv, ${limitMs - oneWayMs}, "${i < bugsMax ? "eventual" : "strong"}");\n  ${code}\n}`;
    return { limitMs, symptom, step };
  });
  const steps = bugs.map(({ step }) => step).reverse();
  const bodies = { functions: steps, steps: [steps.join("\n")], play: [] }[shape];
  const workloads = bodies.flatMap((_, i) =>
    clients.map(
      (region) =>
        `{ kind: "function", name: "f${i}", clientRegion: "${region}", ratePerSecond: 2, arrivals: "fixed", run: f${i} }`,
    ),
  );
  const topology = {
    name: "drawn",
    primaryRegion: "home",
    regions: ["home", ...REGIONS].map((region) => ({ region, datacenters: [`${region}-a`] })),
    links: [
      ...REGIONS.map((region, i) => ({ a: "home", b: region, rttMs: rttsMs[i] })),
      { a: "near", b: "far", rttMs: 300 },
    ],
  };
  const play = `async ({ openClient }) => {\nconst kv = await openClient("${clients[0]}");\n${steps.join("\n")}\n}`;
  const script = `import { strict as assert } from "node:assert";
import { defineScenario } from "kvorum/scenario";
let keys = 0;
function mustHave(value, message) {
  assert.ok(value, message);
}
async function readBack(kv, pauseMs, consistency) {
  const key = ["key", keys++];
  await kv.set(key, ${JSON.stringify(Object.fromEntries(NOUNS.map((noun) => [noun, "tea"])))});
  await new Promise((resolve) => setTimeout(resolve, pauseMs));
  return (await kv.get(key, { consistency })).value;
}
${bodies.map((body, i) => `async function f${i}(kv) {\n${body}\n}`).join("\n")}
export const scenario = defineScenario({
  name: "app", topology: ${JSON.stringify(topology)}, duration: "2s",
  workloads: [${workloads.join(",\n")}],
}${shape === "play" ? `, ${play}` : ""});
`;
  return { script, bugs: bugs.slice(0, bugsMax) };
}

function pick<T>(prng: Prng, choices: readonly T[]): T {
  return choices[prng.integer(0, choices.length - 1)] as T;
}
