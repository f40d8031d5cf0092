// What a scenario has in place of k6's options and globals. None of them is accepted: they only select the advice of a message.

const RATE = "each workload has a ratePerSecond and a number of clients, and runs for the scenario's duration";

export const K6_STAGES_ADVICE =
  'replace duration with phases: [{ name: "quiet", duration: "5s" }, { name: "rush", duration: "10s", load: 5 }], where load multiplies every rate';

const OPTION_ADVICE: ReadonlyMap<unknown, string> = new Map([
  [
    "thresholds",
    'bounds go in expectations: [{ metric: "strongReadMs", region: "europe-west3", percentile: "p95", below: 250 }]',
  ],
  ["stages", K6_STAGES_ADVICE],
  ["duration", "duration is a top-level field"],
  ["scenarios", "list them as workloads, which run concurrently"],
  ...["vus", "iterations", "rps", "rate", "executor", "preAllocatedVUs", "maxVUs"].map((name) => [name, RATE] as const),
]);

const GLOBAL_ADVICE: ReadonlyMap<unknown, string> = new Map([
  ["__ENV", "read process.env"],
  ["__VU", "count the calls in a variable of the script"],
  ["__ITER", "count the calls in a variable of the script"],
]);

/** k6's modules are built into k6, so installing a package would not help. */
const K6_IMPORT = /Cannot find (?:module|package) 'k6['/]/;

export function findK6OptionAdvice(name: unknown): string | undefined {
  return OPTION_ADVICE.get(name);
}

/** For what a script threw while it was imported. */
export function findK6Cause(thrown: unknown): string | undefined {
  if (K6_IMPORT.test(String(thrown))) {
    return "it is a script for k6; kvorum scenario new lag.ts creates one for kvorum";
  }
  const [, name] = /^ReferenceError: (\w+) is not defined/.exec(String(thrown)) ?? [];
  const advice = GLOBAL_ADVICE.get(name);
  return advice && `only k6 defines ${name}; ${advice}`;
}

/** A run would otherwise pass without the thresholds or the files that its author expects. */
export function describeIgnoredExports(exports: unknown): readonly string[] {
  const { options, handleSummary } = Object(exports);
  const advice = [...new Set(Object.keys(Object(options)).flatMap((name) => OPTION_ADVICE.get(name) ?? []))];
  return [
    ...(advice.length === 0
      ? []
      : [`The exported options are for k6, and are ignored. In defineScenario, ${advice.join("; ")}.`]),
    ...(handleSummary === undefined
      ? []
      : ["The exported handleSummary is for k6, and is ignored. A program can read report.json instead."]),
  ];
}
