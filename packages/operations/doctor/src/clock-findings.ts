// Compares the wall clocks of the nodes, of this machine and of the log.
import { formatRoughMs } from "@kvorum/base";
import type { Problem } from "@kvorum/cluster";
import { WALL_ROUNDING_MS } from "@kvorum/launchers";
import type { NodeStatus } from "@kvorum/protocol";
import { CLOCK_TOLERANCE_MS } from "@kvorum/replica";
import type { Examination } from "./examine-cluster.ts";
import { type Finding, findingsOf } from "./finding.ts";
import { CLOCK_SKEW_MS_MAX } from "./limits.ts";

type Answers = Examination & { readonly statuses: readonly NodeStatus[] };

/** Compares with the median to identify the wrong clock, which may be this machine's. */
export function clockFindings({ datacenters, statuses, isInContainers }: Answers): readonly Finding[] {
  const voters: readonly string[] = statuses.flatMap(({ datacenter, role }) =>
    role === "learner" ? [] : [datacenter],
  );
  const read = datacenters.flatMap(({ datacenter, clock }) =>
    clock !== undefined && Number.isFinite(clock.errorMs) ? [{ where: datacenter, ...clock }] : [],
  );
  const here = { where: "this machine", wallMs: 0, errorMs: 0 };
  const all = [here, ...read].sort((a, b) => a.wallMs - b.wallMs);
  const middle = all[Math.floor(all.length / 2)] ?? here;
  const isOff = (a: typeof here, b: typeof here): boolean =>
    Math.abs(a.wallMs - b.wallMs) > CLOCK_SKEW_MS_MAX + a.errorMs + b.errorMs;
  const [engine = here] = read;
  if (isInContainers && isOff(engine, here) && !read.some((it) => isOff(it, engine))) {
    const detail = `the containers' clock is ${formatRoughMs(Math.abs(engine.wallMs))} ${engine.wallMs > 0 ? "ahead of" : "behind"} this machine's`;
    const remedy =
      "if this machine's time is right, restart the virtual machine that runs the containers; until then, expiries and queue delays of KV Connect clients are off by that much";
    return [{ name: "clocks", verdict: "warning", detail, remedy }];
  }
  const problems = all
    .filter((it) => isOff(it, middle))
    .map(
      ({ where, wallMs }): Problem => ({
        // With one wrong clock among the voters, another makes the majority wrong.
        verdict: voters.includes(where) && Math.abs(wallMs - middle.wallMs) > CLOCK_TOLERANCE_MS ? "bad" : "warning",
        where,
        what: `${formatRoughMs(Math.abs(wallMs - middle.wallMs))} ${wallMs > middle.wallMs ? "ahead of" : "behind"} the others`,
        remedy:
          "run NTP there: consistency does not depend on it, but lag measurements, expiries, queue delays, tokens and certificates do",
      }),
    );
  const boundMs = Math.max(...all.map(({ wallMs, errorMs }) => Math.abs(wallMs) + errorMs)) + WALL_ROUNDING_MS;
  return findingsOf("clocks", problems, read.length === 0 ? null : `within ${Math.ceil(boundMs)} ms of this machine's`);
}

/** Leader time is set back once every member runs a release that can apply that. Until then nothing expires. */
export function leaderTimeFindings({ statuses }: Answers): readonly Finding[] {
  const runtimes = statuses.flatMap(({ runtime }) => runtime ?? []);
  const aheadMs =
    Math.max(...runtimes.map(({ leaderTimeMs }) => leaderTimeMs)) -
    Math.max(...runtimes.map(({ wallAtMs }) => wallAtMs));
  if (!(aheadMs > CLOCK_TOLERANCE_MS)) {
    return [];
  }
  const detail = `the log's time is ${Math.round(aheadMs / 1000)} s ahead of every clock, so keys and leases do not expire`;
  return [{ name: "leader time", verdict: "bad", detail, remedy: "upgrade and start every datacenter" }];
}
