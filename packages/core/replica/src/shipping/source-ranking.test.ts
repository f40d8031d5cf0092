import { createInstantMs, parseDatacenterId } from "@kvorum/base";
import { expect, test } from "vitest";
import { SHIP_SUSPECT_MS } from "../limits.ts";
import { SourceRanking } from "./source-ranking.ts";

const [A, B, C] = [parseDatacenterId("dc-a"), parseDatacenterId("dc-b"), parseDatacenterId("dc-c")];
const SOURCES = [A, B, C];
const at = createInstantMs;

test("SourceRanking: failed sources come last, ordered by oldest failure", () => {
  const ranking = new SourceRanking();
  expect(ranking.first(SOURCES)).toBe(A);
  ranking.failed(A, at(1));
  ranking.failed(B, at(2));
  expect(ranking.first(SOURCES)).toBe(C);
  ranking.failed(C, at(3));
  expect(ranking.first(SOURCES)).toBe(A);
  ranking.failed(A, at(4));
  expect(ranking.first(SOURCES)).toBe(B);
});

test("SourceRanking: a response restores a source's priority", () => {
  const ranking = new SourceRanking();
  ranking.failed(A, at(1));
  ranking.answered(A);
  expect(ranking.first(SOURCES)).toBe(A);
});

test("SourceRanking: a better source is tried alongside the current one, but not right after it has failed", () => {
  const ranking = new SourceRanking();
  ranking.failed(A, at(0));
  expect(ranking.better(SOURCES, C, at(1))).toBe(B);
  expect(ranking.better(SOURCES, B, at(1))).toBeUndefined();
  expect(ranking.better(SOURCES, B, at(SHIP_SUSPECT_MS))).toBe(A);
  expect(ranking.better(SOURCES, A, at(SHIP_SUSPECT_MS))).toBeUndefined();
});

test("SourceRanking: a source that is no longer eligible yields to any other", () => {
  const ranking = new SourceRanking();
  ranking.failed(A, at(0));
  expect(ranking.better([A], B, at(1))).toBe(A);
});

test("source ranking: the source of a snapshot comes first and is not replaced, until it has responded", () => {
  const [leader, follower] = [parseDatacenterId("leader"), parseDatacenterId("follower")];
  const [sources, now, ranking] = [[leader, follower], createInstantMs(0), new SourceRanking()];
  ranking.sentSnapshot(follower);
  expect([ranking.first(sources), ranking.better(sources, follower, now)]).toEqual([follower, undefined]);
  ranking.answered(follower);
  expect([ranking.first(sources), ranking.better(sources, follower, now)]).toEqual([leader, leader]);
});

test("SourceRanking: a dead source whose backoff has ended does not keep a live one from its trial", () => {
  const ranking = new SourceRanking();
  ranking.failed(B, at(1));
  ranking.failed(A, at(2));
  expect(ranking.better(SOURCES, C, at(2 + SHIP_SUSPECT_MS))).toBe(B);
});
