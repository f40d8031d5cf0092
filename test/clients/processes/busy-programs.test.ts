// A Deno program that starts all operations concurrently: all succeed, and each sum is applied once.
// @module-tag full
import { afterAll, beforeAll, expect, test } from "vitest";
import { upThreeRegions } from "../../support/failover.ts";
import { Workplace } from "../../support/kvorum.ts";
import { ClientProcess } from "../kv-connect/client-process.ts";

const workplace = new Workplace();
let program: ClientProcess;

beforeAll(async () => {
  const { kvConnect, accessToken } = await upThreeRegions(workplace);
  program = new ClientProcess("deno", { url: kvConnect.west?.url ?? "", accessToken });
});

afterAll(async () => {
  await program[Symbol.asyncDispose]();
  await workplace[Symbol.asyncDispose]();
});

test("a bulk load: forty concurrent commits of 720 kB succeed", async () => {
  expect(await program.ask({ do: "load", prefix: "load", commits: 40 })).toBe(40);
});

test("large responses: alongside eight concurrent lists of 7 MB, three hundred sums are each applied once", async () => {
  await program.ask({ do: "load", prefix: "large", commits: 10 });
  const beside = { lists: 8, prefix: "large" };
  expect(await program.ask({ do: "sum", key: ["by lists"], times: 300, beside })).toBe("300u64");
});

test("watches: a thousand start and end at once, and three hundred concurrent sums are each applied once", async () => {
  expect(await program.ask({ do: "sum", key: ["by watches"], times: 300, beside: { watches: 1_000 } })).toBe("300u64");
});

test("many operations: twenty thousand concurrent ones succeed", async () => {
  expect(await program.ask({ do: "sum", key: ["many"], times: 10_000, beside: { gets: 10_000 } })).toBe("10000u64");
});
