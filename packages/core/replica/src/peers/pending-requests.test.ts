import { createInstantMs, parseDatacenterId } from "@kvorum/base";
import { expect, test } from "vitest";
import { REQUESTS_PENDING_MAX } from "../limits.ts";
import { PendingRequests } from "./pending-requests.ts";

const [A, B] = [parseDatacenterId("dc-a"), parseDatacenterId("dc-b")];

test("PendingRequests: a response is accepted from the queried peer, with the request's id, until it is closed", () => {
  const pendingRequests = new PendingRequests(createInstantMs(0));
  const [entries, announcements] = [pendingRequests.ask(A, "entries"), pendingRequests.ask(B, "announcement")];
  expect(pendingRequests.purposeOf(A, { subscription: entries })).toBe("entries");
  expect(pendingRequests.purposeOf(B, { subscription: announcements })).toBe("announcement");
  expect(pendingRequests.purposeOf(B, { subscription: entries })).toBeNull();
  pendingRequests.close(entries);
  expect(pendingRequests.purposeOf(A, { subscription: entries })).toBeNull();
  pendingRequests.closeAll();
  expect(pendingRequests.purposeOf(B, { subscription: announcements })).toBeNull();
});

test("PendingRequests: unanswered requests are evicted, oldest first", () => {
  const pendingRequests = new PendingRequests(createInstantMs(0));
  const numbers = Array.from({ length: REQUESTS_PENDING_MAX + 1 }, () => pendingRequests.ask(A, "announcement"));
  const open = numbers.filter((subscription) => pendingRequests.purposeOf(A, { subscription }) !== null);
  expect(open).toEqual(numbers.slice(1));
});

test("PendingRequests: a restarted process uses different request ids", () => {
  const first = new PendingRequests(createInstantMs(1_000)).ask(A, "announcement");
  expect(new PendingRequests(createInstantMs(1_001)).ask(A, "announcement")).not.toBe(first);
});
