import { parseDatacenterId } from "@kvorum/base";
import { expect, test } from "vitest";
import { nodeStatus } from "../testing/node-status.ts";
import { findCopyProblem } from "./copy-problems.ts";

test("findCopyProblem: a forced failover comes second to a silent member that may have newer writes", () => {
  const [voter, near, far] = [parseDatacenterId("voter"), parseDatacenterId("near"), parseDatacenterId("far")];
  const configuration = { voters: [voter], outgoing: [], learners: [near, far] };
  const rolledBack = nodeStatus({ datacenter: voter, configuration, lastIndex: 2, commitIndex: 2 });
  const learners = [near, far].map((datacenter) => nodeStatus({ datacenter, configuration, role: "learner" }));
  const remedyWith = (count: number) =>
    findCopyProblem([rolledBack, ...learners.slice(0, count)], { clusterFlag: "", needsPrimaryDown: false })?.remedy;
  expect(remedyWith(2)).toBe("to write again: kvorum failover --to here --force");
  expect(remedyWith(1)).toMatch(/^far may have newer writes.*bring them back first.*--force$/);
});
