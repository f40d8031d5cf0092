import { expect, test } from "vitest";
import { openKv } from "./open-kv.ts";
import { parseTarget } from "./target.ts";

test.each([
  [
    "kvorum://a:1?region=eu&database=shop&consistency=session",
    { region: "eu", database: "shop", consistency: "session" },
  ],
  ["kvorum://a:1/?consistency=bounded&maxStalenessMs=500", { consistency: { level: "bounded", maxStalenessMs: 500 } }],
  ["a:1?database=%3Amemory%3A1", { database: ":memory:1" }],
  ["x=kvorums://a:1,y=kvorums://b:1?region=eu", { region: "eu" }],
  ["kvorum://a:1?region=eu,kvorum://b:1?region=eu", { region: "eu" }],
])("URL settings: %s", (url, settings) => {
  const target = parseTarget(url, {});
  expect(target.kind === "cluster" && [target.seeds[0], target.settings]).toEqual(["a:1", settings]);
});

test.each([
  ["kvorum://a:1?regoin=eu", /are region, database, consistency, maxStalenessMs: received "regoin"/],
  ["kvorum://a:1?database=", /exactly one value for database/],
  ["kvorum://a:1?region=eu,kvorum://b:1?region=us", /exactly one value for region/],
  ["kvorum://a:1?database=a b", /database/],
  ["kvorum://a:1?consistency=bounded", /received consistency=bounded$/],
  ["kvorum://a:1?consistency=strong&maxStalenessMs=1", /received consistency=strong&maxStalenessMs=1$/],
  ["kvorum://a:1/shop", /settings go in its query/],
])("URL settings: %s is a TypeError", (url, message) => {
  expect(() => parseTarget(url, {})).toThrow(TypeError);
  expect(() => parseTarget(url, {})).toThrow(message);
});

test("URL settings: the options may not name another database", async () => {
  await expect(openKv("kvorum://127.0.0.1:1?database=shop", { database: "other", lazy: true })).rejects.toThrow(
    'the URL names the database "shop", the options "other"',
  );
});
