import { expect, test } from "vitest";
import { runSeeds } from "./seeded-run.ts";

test.for([
  ["a session read after an idle period avoids a voter that the leader cannot hear", 13235],
  ["a strong watch leaves a former detour that fails", 30284],
  ["the first write after a pause finds a leader that has moved", 31157],
  ["a queue listener leaves a former primary region that is cut off", 51642],
  ["a session watch leaves a former leader that can only receive", 52626],
  ["a detour survives an idle period that begins during a measurement", 51831],
  ["a bounded read avoids a replica that has not answered a probe", 61985],
  ["a bounded read does not try each replica of a region that is cut off from the leader", 62910],
] as const)("routing: %s", async ([, seed]) => {
  expect((await runSeeds({ first: seed, last: seed })).failures).toEqual([]);
});
