// Run by Jest.
import { expect, jest, test } from "@jest/globals";
import { openKv } from "kvorum";
import { createCluster } from "kvorum/testing";
import { exercise } from "./exercise.mjs";

jest.useFakeTimers();

test.each([":memory:", `./jest-${process.pid}`, globalThis.clusterAddress])("%s", async (target) => {
  expect(await exercise(await openKv(target))).toBe("ok");
});

test("emulated cluster", async () => {
  const cluster = await createCluster("deploy");
  expect(await exercise(cluster.client("us-east4"))).toBe("ok");
  await cluster.close();
});
