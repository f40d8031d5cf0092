import { createInstantMs, parseDatacenterId } from "@kvorum/base";
import { expect, test } from "vitest";
import { REQUESTS_PENDING_MAX } from "../limits.ts";
import { PendingRequests } from "./pending-requests.ts";

const [A, B] = [parseDatacenterId("dc-a"), parseDatacenterId("dc-b")];

test("PendingRequests: a response is accepted from the queried peer, with the request's id, until it is closed", () => {
  const questions = new PendingRequests(createInstantMs(0));
  const [entries, announcements] = [questions.ask(A, "entries"), questions.ask(B, "announcement")];
  expect(questions.purposeOf(A, { subscription: entries })).toBe("entries");
  expect(questions.purposeOf(B, { subscription: announcements })).toBe("announcement");
  expect(questions.purposeOf(B, { subscription: entries })).toBeNull();
  questions.close(entries);
  expect(questions.purposeOf(A, { subscription: entries })).toBeNull();
  questions.closeAll();
  expect(questions.purposeOf(B, { subscription: announcements })).toBeNull();
});

test("PendingRequests: unanswered requests are evicted, oldest first", () => {
  const questions = new PendingRequests(createInstantMs(0));
  const numbers = Array.from({ length: REQUESTS_PENDING_MAX + 1 }, () => questions.ask(A, "announcement"));
  const open = numbers.filter((subscription) => questions.purposeOf(A, { subscription }) !== null);
  expect(open).toEqual(numbers.slice(1));
});

test("PendingRequests: a restarted process uses different request ids", () => {
  const first = new PendingRequests(createInstantMs(1_000)).ask(A, "announcement");
  expect(new PendingRequests(createInstantMs(1_001)).ask(A, "announcement")).not.toBe(first);
});
