// The same tests for every test runner.
import "kvorum/testing/register";
import assert from "node:assert/strict";
import { explore } from "kvorum/testing";
import { book } from "./app.mjs";

const search = (isChecked) =>
  explore(
    async (world) => {
      await world.kv.set(["seats"], 1);
      await world.together({ ada: () => book("ada", isChecked), bob: () => book("bob", isChecked) });
      assert.equal((await Array.fromAsync(world.kv.list({ prefix: ["ticket"] }))).length, 1);
    },
    { runs: 30 },
  );

export function register(test) {
  test("a seat is sold twice", () => assert.rejects(search(false), /app\.mjs:7\n.*overwrote \["seats"\]/s));
  test("a checked seat is sold once", async () => assert((await search(true)).runs > 10));
}
