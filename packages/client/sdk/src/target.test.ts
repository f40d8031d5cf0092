import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { type KvTarget, parseAddresses, parseTarget, type Target } from "./target.ts";

const parse = (given: KvTarget | undefined): Target => parseTarget(given, {});

function seedsOf(given: KvTarget): readonly string[] {
  const target = parse(given);
  return target.kind === "cluster" ? target.seeds : [];
}

test("parseTarget: a path is a directory, and so is a file: URL", () => {
  for (const directory of ["data", "./:x", "/var/data", "./127.0.0.1:7001", "a=b", "one, two", "C:\\data"]) {
    expect(parse(directory)).toEqual({ kind: "folder", directory });
  }
  const directory = join(import.meta.dirname, "with space");
  expect(parse(pathToFileURL(directory))).toEqual({ kind: "folder", directory });
  expect(parse(pathToFileURL(directory).href)).toEqual({ kind: "folder", directory });
  expect(parse(":memory:")).toEqual({ kind: "memory" });
});

test("parseTarget: without one the environment decides, then the working directory", () => {
  const directory = { kind: "folder", directory: join(".kvorum", "kv") };
  expect(parseTarget(undefined, { KVORUM_KV_PATH: ":memory:" })).toEqual({ kind: "memory" });
  expect(parseTarget(undefined, { KVORUM_KV_PATH: "127.0.0.1:7001" })).toMatchObject({ kind: "cluster" });
  expect([parse(undefined), parseTarget(undefined, { KVORUM_KV_PATH: "" })]).toEqual([directory, directory]);
  expect(parseTarget("data", { KVORUM_KV_PATH: ":memory:" })).toEqual({ kind: "folder", directory: "data" });
});

test("parseTarget: host:port is a cluster, one or several, with or without the scheme, each once", () => {
  for (const address of ["127.0.0.1:7001", "localhost:7001", "[::1]:65535", "db.example:1", "a:1"]) {
    for (const given of [address, `kvorum://${address}`, `kvorum://${address}/`, [address]]) {
      expect(seedsOf(given)).toEqual([address]);
    }
  }
  expect(seedsOf(new URL("kvorum://127.0.0.1:7001"))).toEqual(["127.0.0.1:7001"]);
  expect(seedsOf("a:1, b:2,a:1")).toEqual(["a:1", "b:2"]);
  expect(seedsOf(["kvorum://[::1]:65535", "a:1"])).toEqual(["[::1]:65535", "a:1"]);
});

test("parseTarget: an address may name its datacenter", () => {
  const target = parse("us-east4-a=127.0.0.1:7410,asia-southeast1-a=kvorum://127.0.0.1:7430,a:1");
  expect(target).toEqual({
    kind: "cluster",
    seeds: ["127.0.0.1:7410", "127.0.0.1:7430", "a:1"],
    addresses: new Map([
      ["us-east4-a", "127.0.0.1:7410"],
      ["asia-southeast1-a", "127.0.0.1:7430"],
    ]),
  });
});

test("parseTarget: the URL of KV Connect stays as it is", () => {
  const url = "http://127.0.0.1:27918/us-east4/eventual/db/shop";
  expect([parse(url), parse(new URL(url))]).toEqual([
    { kind: "kv_connect", url },
    { kind: "kv_connect", url },
  ]);
});

test("parseTarget: anything else is rejected, with Deno's message where there is one", () => {
  expect(() => parse("")).toThrow(new TypeError("Filename cannot be empty"));
  expect(() => parse(":x")).toThrow(new TypeError("Filename cannot start with ':' unless prefixed with './'"));
  expect(() => parse("redis://localhost:6379")).toThrow(/^openKv does not support redis: URLs/);
  const notAddresses = ["localhost:0", "localhost:65536", "localhost:123456", "kvorum://localhost", "a:1,localhost"];
  const noDirectories = ["us-east4-a=localhost:0", "localhost:7001/us-east4"];
  for (const given of [...notAddresses, ...noDirectories, ["./data"], ["http://localhost:1"]]) {
    expect(() => parse(given), `${given}`).toThrow(/^an address is "host:port"/);
  }
  expect(() => parse("Not A Name=a:1")).toThrow(TypeError);
  expect(() => parse([])).toThrow(/^a cluster needs an address/);
});

test("parseAddresses: a path and an empty input are rejected", () => {
  expect(() => parseAddresses("./data")).toThrow('received "./data"');
  expect(() => parseAddresses(" , ")).toThrow("received none");
});
