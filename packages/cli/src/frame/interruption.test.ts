import { expect, test } from "vitest";
import { Interruption } from "./interruption.ts";

interface Cluster {
  nowMs: number;
  readonly happened: string[];
}

function interrupted(cluster: Cluster): Interruption {
  const interruption = new Interruption({
    nowMs: () => cluster.nowMs,
    exit: (code) => cluster.happened.push(`exit ${code}`),
  });
  interruption.setLastResort(() => cluster.happened.push("last resort"));
  return interruption;
}

test("interruption: the first request only starts a graceful shutdown", () => {
  const cluster: Cluster = { nowMs: 10, happened: [] };
  using interruption = interrupted(cluster);
  expect(interruption.signal.aborted).toBe(false);
  process.emit("SIGINT");
  expect(interruption.signal.aborted).toBe(true);
  expect(cluster.happened).toEqual([]);
});

test("interruption: copies of one Ctrl-C, passed on by launchers, are one request", () => {
  const cluster: Cluster = { nowMs: 10, happened: [] };
  using interruption = interrupted(cluster);
  process.emit("SIGINT");
  cluster.nowMs += 100;
  process.emit("SIGINT");
  expect(interruption.signal.aborted).toBe(true);
  expect(cluster.happened).toEqual([]);
});

test("interruption: a second request runs the last resort and exits", () => {
  const cluster: Cluster = { nowMs: 10, happened: [] };
  using _interruption = interrupted(cluster);
  process.emit("SIGINT");
  cluster.nowMs += 1_000;
  process.emit("SIGTERM");
  expect(cluster.happened).toEqual(["last resort", "exit 130"]);
});

test("interruption: closed output starts a graceful shutdown, however many writes fail", () => {
  const cluster: Cluster = { nowMs: 10, happened: [] };
  using interruption = interrupted(cluster);
  process.stderr.emit("error", new Error("write EIO"));
  cluster.nowMs += 1_000;
  process.stderr.emit("error", new Error("write EIO"));
  expect(interruption.signal.aborted).toBe(true);
  expect(cluster.happened).toEqual([]);
});

test("interruption: leaves the signals alone once it is disposed of", () => {
  const before = process.listenerCount("SIGINT");
  interrupted({ nowMs: 0, happened: [] })[Symbol.dispose]();
  expect(process.listenerCount("SIGINT")).toBe(before);
});
