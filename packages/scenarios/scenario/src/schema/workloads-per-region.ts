// A workload that lists several regions runs as if it were written once for each.
import type { Workload, WrittenWorkload } from "../workload/workload-schema.ts";
import { type ReportProblem, workloadNamesOf } from "./checked-scenario.ts";

/** Functions keep their name, since their rows are by name and region. Other kinds need one name per workload, so they get `NAME-REGION`. */
export function workloadsPerRegion(workloads: readonly WrittenWorkload[]): readonly Workload[] {
  if (workloads.every((it): it is Workload => typeof it.clientRegion === "string")) {
    return workloads;
  }
  const names = workloadNamesOf({ workloads });
  return workloads.flatMap((workload, writtenIndex) =>
    [workload.clientRegion].flat().map((clientRegion) => {
      const keepsName = workload.kind === "function" || typeof workload.clientRegion === "string";
      const name = `${names[writtenIndex]}${keepsName ? "" : `-${clientRegion}`}`;
      return { ...workload, name, clientRegion, writtenIndex };
    }),
  );
}

/** Reports the problem of a workload where the file has it, and once for all its regions. */
export function atWrittenPaths(workloads: readonly Workload[], reportProblem: ReportProblem): ReportProblem {
  const reported = new Set<string>();
  return (path, message) => {
    const index = path[0] === "workloads" ? workloads[Number(path[1])]?.writtenIndex : undefined;
    const written = index === undefined ? path : path.with(1, index);
    const key = JSON.stringify([written, message]);
    if (!reported.has(key)) {
      reported.add(key);
      reportProblem(written, message);
    }
  };
}
