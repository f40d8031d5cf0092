import { createEpoch, createLogIndex } from "@kvorum/base";
import { expect, test } from "vitest";
import { needOf, parseGrant } from "./grant.ts";
import { TokenGuard } from "./guard.ts";
import { TOKEN_CACHE_MS } from "./limits.ts";
import { createToken, hashOfToken } from "./token.ts";

const SHOP = { name: "shop", rights: ["read"], databases: ["", "shop-*"], expiresAtMs: 9_000 };
const READ = { rights: ["read"], database: "shop-1" } as const;
const token = createToken("shop");

function createDatacenter() {
  const kept = new Map([
    [
      "shop",
      {
        grant: parseGrant(SHOP),
        hash: hashOfToken(token),
        id: { name: "shop", epoch: createEpoch(0), index: createLogIndex(1) },
      },
    ],
  ]);
  const world = { kept, nowMs: 5_000, isCatchingUp: false };
  const guard = new TokenGuard({
    rootToken: createToken("root"),
    tokens: { find: (name) => kept.get(name) },
    isCatchingUp: () => world.isCatchingUp,
    wallNowMs: () => world.nowMs,
    onRefused: () => {},
  });
  return { world, guard };
}

test("guard: a token grants access to its databases until it expires", () => {
  const { world, guard } = createDatacenter();
  world.nowMs = 8_999;
  expect(
    ["", "shop-", "shop-1", "shop", "my-shop-1"].filter((database) => guard.authorize(token, { ...READ, database }).ok),
  ).toEqual(["", "shop-", "shop-1"]);
  world.nowMs = 9_000;
  expect(guard.authorize(token, READ)).toMatchObject({ code: "unauthenticated" });
});

test("guard: a read of no keys needs a valid token and nothing else", () => {
  const { guard } = createDatacenter();
  const probe = {
    kind: "read",
    ranges: [],
    consistency: { level: "strong" },
    timeoutMs: 1,
    database: "other",
  } as const;
  const range = { start: Uint8Array.of(0), end: Uint8Array.of(255), limit: 1, reverse: false };
  expect(guard.authorize(token, needOf(probe)).ok).toBe(true);
  expect(guard.authorize(undefined, needOf(probe))).toMatchObject({ code: "unauthenticated" });
  expect(guard.authorize(token, needOf({ ...probe, ranges: [range] }))).toMatchObject({ code: "permission_denied" });
});

test("guard: a revocation takes effect shortly, even if the clock is set back", () => {
  for (const stepMs of [TOKEN_CACHE_MS, -1_000]) {
    const { world, guard } = createDatacenter();
    expect(guard.authorize(token, READ).ok).toBe(true);
    world.kept.clear();
    world.nowMs += stepMs;
    expect(guard.authorize(token, READ)).toMatchObject({ code: "unauthenticated" });
  }
});

test("guard: a wrong secret and an unknown name get the same error, which a lagging datacenter makes retryable", () => {
  const { world, guard } = createDatacenter();
  expect(guard.authorize(createToken("shop"), READ)).toEqual(guard.authorize(createToken("nobody"), READ));
  world.isCatchingUp = true;
  expect(guard.authorize(createToken("new"), READ)).toMatchObject({ code: "unreachable" });
});

test("grants: cluster-wide rights cannot be granted for a subset of databases", () => {
  expect(() => parseGrant({ ...SHOP, rights: ["operate"] })).toThrow("cluster-wide");
  expect(() => parseGrant({ ...SHOP, rights: ["read", "wirte"] })).toThrow("wirte");
  expect(() => parseGrant({ ...SHOP, databases: ["@tokens"] })).toThrow("a database's name");
  expect(() => parseGrant({ ...SHOP, name: "root" })).toThrow("a node setting");
});
