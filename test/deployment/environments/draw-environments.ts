// The environments in which users run kvorum, and a small set of them that has every pair of values.
import { createPrng } from "@kvorum/base";

const DIMENSIONS = {
  node: ["26.0", "26"],
  installer: ["npm", "pnpm", "deno"],
  moduleType: ["commonjs", "module"],
  layout: ["standalone", "workspace"],
  user: ["root", "ordinary"],
  path: ["plain", "spaces"],
  copies: ["alone", "second-copy"],
  compose: ["no-file", "include", "dotenv", "project-flag"],
} as const;

type Dimension = keyof typeof DIMENSIONS;
export type Environment = { readonly [Name in Dimension]: (typeof DIMENSIONS)[Name][number] };

const NAMES = Object.keys(DIMENSIONS) as readonly Dimension[];
/** Of this many random environments, the one with the most new pairs is taken. */
const CANDIDATES = 2_000;

/** They differ in every dimension. */
export const UNLIKE_ENVIRONMENTS: readonly Environment[] = [
  {
    node: "26.0",
    installer: "npm",
    moduleType: "commonjs",
    layout: "standalone",
    user: "ordinary",
    path: "spaces",
    copies: "alone",
    compose: "include",
  },
  {
    node: "26",
    installer: "pnpm",
    moduleType: "module",
    layout: "workspace",
    user: "root",
    path: "plain",
    copies: "second-copy",
    compose: "dotenv",
  },
];

/** Starts with UNLIKE_ENVIRONMENTS. */
export function drawEnvironments(seed: number): readonly Environment[] {
  const prng = createPrng(seed);
  const draw = (): Environment =>
    Object.fromEntries(
      NAMES.map((name) => [name, DIMENSIONS[name][prng.integer(0, DIMENSIONS[name].length - 1)]]),
    ) as Environment;
  const drawn = [...UNLIKE_ENVIRONMENTS];
  for (let missing = findMissingPairs(drawn); missing.size > 0; missing = findMissingPairs(drawn)) {
    const scored = Array.from({ length: CANDIDATES }, draw).map((environment) => ({
      environment,
      score: pairsOf(environment).filter((pair) => missing.has(pair)).length,
    }));
    drawn.push(scored.reduce((best, other) => (other.score > best.score ? other : best)).environment);
  }
  return drawn;
}

function findMissingPairs(environments: readonly Environment[]): ReadonlySet<string> {
  const covered = new Set(environments.flatMap(pairsOf));
  const all = NAMES.flatMap((a, i) =>
    NAMES.slice(i + 1).flatMap((b) => DIMENSIONS[a].flatMap((x) => DIMENSIONS[b].map((y) => `${x} ${y}`))),
  );
  return new Set(all.filter((pair) => !covered.has(pair)));
}

/** No two dimensions have a value of the same name. */
function pairsOf(environment: Environment): readonly string[] {
  return NAMES.flatMap((a, i) => NAMES.slice(i + 1).map((b) => `${environment[a]} ${environment[b]}`));
}
