// A check's name identifies it in report.json and JUnit, so it is stable across releases. Readers see its title.
const TITLES: ReadonlyMap<string, string> = new Map([
  [
    "replicas: healed and caught up in the end, every eventual read judged",
    "replicas: converged after healing, and every eventual read was checked",
  ],
  ["timeline: every fault struck", "timeline: every fault was injected"],
  ["run: went to its end", "run: completed"],
]);

/** The name of a check that every run has, up to its colon; undefined for the checks of a scenario and its workloads. */
export function builtInTopicOf(name: string): string | undefined {
  return /^(durability|consistency|links|replicas|timeline|run): /.exec(name)?.[1];
}

export function checkTitle(name: string): string {
  // Beside a mark of failure, "no assertion failed" would read as its opposite. The detail counts the failed assertions.
  return TITLES.get(name) ?? name.replace(/: no assertion failed$/, "");
}
