import assert from "node:assert/strict";
import { randomInt, randomUUID, randomUUIDv7 } from "node:crypto";
import { readFile } from "node:fs/promises";
import type { Kv } from "@kvorum/sdk";
import { expect, test } from "vitest";
import { explore, type World } from "./index.ts";

async function increment(kv: Kv, between?: () => Promise<unknown>): Promise<void> {
  const { value } = await kv.get<number>(["n"]);
  await between?.();
  await kv.set(["n"], (value ?? 0) + 1);
}

function incrementTwice(between?: () => Promise<unknown>): (world: World) => Promise<void> {
  return async (world) => {
    await world.together({ ada: (kv) => increment(kv, between), bob: (kv) => increment(kv, between) });
    assert((await world.kv.get(["n"])).value === 2, "an increment is lost");
  };
}

function after(delayMs: number): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  setTimeout(resolve, delayMs);
  return promise;
}

test("explore: rejects with the smallest schedule, its cause and a token", async () => {
  const error = await explore(incrementTwice()).catch((thrown) => thrown);
  expect(error.message).toMatchInlineSnapshot(`
    "AssertionError: an increment is lost

    Run 3 failed, with 1 deviation from the default schedule:

    ada                bob
    get ["n"] → null
                       get ["n"] → null
                       set ["n"] 1
    set ["n"] 1

    ada and bob both found ["n"] absent, and both created it.
    Commit with atomic().check(entry), and retry when it fails.

    Replay it with { replay: "v1:ada.1>bob.0" }"
  `);
  expect(error.cause).toBeInstanceOf(assert.AssertionError);
});

test("explore: a token that no longer fits says so", async () => {
  await expect(explore(incrementTwice(), { replay: "v1:ada.7>bob.0" })).rejects.toThrow("no longer fits");
});

test("explore: runs each interleaving once, and says that it was exhaustive", async () => {
  const orders = new Set<string>();
  const result = await explore(async (world) => {
    let order = "";
    const actor = (name: string) => async (kv: Kv) => {
      for (const key of [1, 2]) {
        order += name;
        await kv.set([key], name);
      }
      order += name;
    };
    await world.together({ a: actor("a"), b: actor("b") });
    orders.add(order);
  });
  expect(orders.size).toBe(20);
  expect(result).toMatchObject({ runs: 20, isExhaustive: true, summary: "20 schedules (exhaustive)" });
});

test.each([
  ["crypto.subtle", () => crypto.subtle.digest("SHA-256", new Uint8Array(8))],
  ["a file read", () => readFile(import.meta.filename)],
  ["setImmediate", () => new Promise((resolve) => setImmediate(resolve))],
  ["a timer", () => after(20)],
])("explore: %s between two calls keeps the search repeatable", async (_, between) => {
  await expect(explore(incrementTwice(between))).rejects.toThrow("an increment is lost");
  const { isExhaustive } = await explore((world) =>
    world.together({ ada: (kv) => increment(kv, between), bob: (kv) => kv.get(["n"]) }),
  );
  expect(isExhaustive).toBe(true);
});

test("explore: an actor may wait for another one in memory", async () => {
  const { isExhaustive } = await explore(async (world) => {
    let lock = Promise.resolve();
    const locked = (kv: Kv): Promise<void> => {
      lock = lock.then(() => increment(kv));
      return lock;
    };
    await world.together({ ada: locked, bob: locked });
    assert.equal((await world.kv.get(["n"])).value, 2);
  });
  expect(isExhaustive).toBe(true);
});

test("explore: parallel calls of one actor race too", async () => {
  const search = explore(async (world) => {
    await world.together({ ada: (kv) => Promise.all([kv.set(["k"], 1), kv.set(["k"], 2)]) });
    assert.equal((await world.kv.get(["k"])).value, 2);
  });
  await expect(search).rejects.toThrow("1 deviation");
});

test("explore: clocks and random values are per actor and the same in every run, and the globals are restored", async () => {
  const globals = () => [Date, setTimeout, Math.random, crypto.randomUUID, crypto.subtle.digest, performance.now];
  const before = globals();
  const seen = new Set<string>();
  const draw = async (kv: Kv): Promise<void> => {
    await kv.set([Date.now()], 1);
    const bytes = crypto.getRandomValues(new Uint8Array(4));
    const sortable = randomUUIDv7();
    expect(sortable).toMatch(/^[\da-f]{8}-[\da-f]{4}-7[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
    expect(Number(`0x${sortable.replace("-", "").slice(0, 12)}`)).toBe(Date.now());
    const ids = [crypto.randomUUID(), randomUUID(), sortable, randomInt(2 ** 40), bytes];
    seen.add([new Date().toJSON(), performance.now(), Math.random(), ids].join());
  };
  await explore((world) => world.together({ ada: draw, bob: draw }));
  expect(seen.size).toBe(2);
  expect(globals()).toEqual(before);
  expect(randomUUID()).not.toBe(randomUUID());
});

test("explore: always() sees the state between two commits, and sometimes() must hold once", async () => {
  const move = (world: World) => world.together({ ada: (kv) => kv.set(["a"], 1).then(() => kv.set(["b"], 1)) });
  const invariant = explore(async (world) => {
    world.always("a equals b", async (kv) => (await kv.get(["a"])).value === (await kv.get(["b"])).value);
    await move(world);
  });
  await expect(invariant).rejects.toThrow('always "a equals b" is false');
  const reachable = explore(async (world) => {
    await move(world);
    world.sometimes("reached", true);
    world.sometimes("unreachable", false);
  });
  await expect(reachable).rejects.toThrow('sometimes "unreachable" was never true');
});

test("explore: step() orders effects outside the store", async () => {
  const search = explore(async (world) => {
    const sent: string[] = [];
    const send = (name: string) => () => world.step("send", () => after(1).then(() => sent.push(name)));
    await world.together({ ada: send("ada"), bob: send("bob") });
    assert.deepEqual(sent, ["ada", "bob"]);
  });
  await expect(search).rejects.toThrow("step send");
});

test("explore: polling ends once the other actor runs or the key expires", async () => {
  const poll = async (kv: Kv): Promise<void> => {
    while ((await kv.get(["lock"])).value !== null) {}
  };
  for (const bob of [(kv: Kv) => kv.delete(["lock"]), poll]) {
    const { isExhaustive } = await explore(
      async (world) => {
        await world.kv.set(["lock"], 1, { expireIn: 3_000 });
        await world.together({ ada: poll, bob });
      },
      { runs: 3 },
    );
    expect(isExhaustive).toBe(false);
  }
});

test("explore: names an actor that is stuck", async () => {
  const search = explore((world) => world.together({ ada: () => new Promise(() => undefined) }), { stuckAfterMs: 5 });
  await expect(search).rejects.toThrow("stuck: ada waits for a promise");
});

test("explore: state that outlives a run is reported", async () => {
  const cache: { config?: unknown } = {};
  const search = explore((world) =>
    world.together({
      ada: async (kv) => {
        cache.config ??= await kv.get(["config"]);
        await kv.set(["a"], 1);
      },
    }),
  );
  await expect(search).rejects.toThrow(/not deterministic: .* first ada's get\(\).* then ada's set\(\)/);
});

test("explore: concurrent searches do not disturb each other", async () => {
  const results = await Promise.allSettled([explore(incrementTwice()), explore(incrementTwice())]);
  expect(results).toMatchObject(results.map(() => ({ reason: { details: { replay: "v1:ada.1>bob.0" } } })));
});

test.each<[string, () => Promise<unknown>]>([
  ["examined nothing", () => explore((world) => world.kv.set(["a"], 1))],
  ["runs must be an integer", () => explore(incrementTwice(), { runs: 0 })],
  ["faults must be a list", () => explore(incrementTwice(), { faults: ["fire" as "crash"] })],
  ['unknown option "run"', () => explore(incrementTwice(), { run: 5 } as object)],
  ["ada is not a function", () => explore((world) => world.together({ ada: Promise.resolve() as never }))],
  ["await it", () => explore((world) => void world.together({ ada: increment }))],
  ["inside another search", () => explore(() => explore(incrementTwice()))],
])("explore: a mistake is reported as %s", async (message, search) => {
  await expect(search()).rejects.toThrow(message);
});
