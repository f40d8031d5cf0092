// KvorumError round-trips through gRPC.
import { readFileSync } from "node:fs";
import { Metadata, type ServiceError, status } from "@grpc/grpc-js";
import { ERROR_CODES, type ErrorCode, isTransient, KvorumError } from "@kvorum/base";
import { expect, test } from "vitest";
import { errorFromStatus, errorToStatus } from "./status-codes.ts";

const codes = Object.keys(ERROR_CODES) as readonly ErrorCode[];

function received(error: KvorumError): ServiceError {
  const { code, details, metadata } = errorToStatus(error);
  return Object.assign(new Error(details), { code, details, metadata });
}

test("status codes: every error code reaches the client, with message and details", () => {
  for (const code of codes) {
    const sent = new KvorumError(code, `about ${code}`, { details: { leader: "us-east4-a", text: "é\n", count: 3 } });
    const arrived = errorFromStatus(received(sent), "commit at x:1");
    expect(arrived).toMatchObject({ code, message: sent.message, details: sent.details });
  }
});

test("status codes: only errors that had no effect and can be retried immediately are UNAVAILABLE", () => {
  const unavailable = codes.filter((code) => errorToStatus(new KvorumError(code, "")).code === status.UNAVAILABLE);
  expect(unavailable).toEqual([
    "not_leader",
    "no_leader",
    "unreachable",
    "region_fenced",
    "replica_diverged",
    "shutting_down",
  ]);
  expect(unavailable.every((code) => ERROR_CODES[code].retryable)).toBe(true);
});

test("status codes: a bare status is mapped to an error that names the attempt", () => {
  const bare = (code: status): ServiceError =>
    Object.assign(new Error("x"), { code, details: "no connection", metadata: new Metadata() });
  expect(errorFromStatus(bare(status.UNAVAILABLE), "ping at x:1")).toMatchObject({
    code: "unreachable",
    message: "ping at x:1: no connection",
  });
  expect(errorFromStatus(bare(status.DEADLINE_EXCEEDED), "")).toMatchObject({ code: "deadline_exceeded" });
  expect(errorFromStatus(bare(status.UNIMPLEMENTED), "")).toMatchObject({ code: "internal" });
});

test("status codes: gRPC's internal details stay in the cause", () => {
  const found = (code: status, details: string): ServiceError =>
    Object.assign(new Error(details), { code, details, metadata: new Metadata() });
  const late = found(
    status.DEADLINE_EXCEEDED,
    "Deadline exceeded after 2.001s,name resolution: 0.080s,LB pick: 0.132s",
  );
  expect(errorFromStatus(late, "ping at x:1")).toMatchObject({
    message: "ping at x:1: no answer in time",
    cause: late,
  });
  const refused = found(
    status.UNAVAILABLE,
    "No connection established. Last error: Error: connect ECONNREFUSED 127.0.0.1:1. Resolution note: ",
  );
  expect(errorFromStatus(refused, "ping at x:1")).toMatchObject({
    message: "ping at x:1: connection refused",
    details: { reason: "connection refused" },
  });
});

test("status codes: a non-gRPC error is passed through unchanged", () => {
  const error = new KvorumError("closed", "closed");
  expect(errorFromStatus(error, "ping")).toBe(error);
  expect(errorFromStatus(new TypeError("bug"), "ping")).toMatchObject({ code: "internal", message: "bug" });
});

test("status codes: the manual's retry table has exactly the transient codes, each under its status", () => {
  const page = readFileSync(new URL("../../../../docs/reference/wire.md", import.meta.url), "utf8");
  const listed = [...page.matchAll(/^\| `([A-Z_]+)` \| `(.*?)` \|/gm)].flatMap(([, name, cell = ""]) =>
    cell.split("`, `").map((code) => `${name} ${code}`),
  );
  const transient = codes
    .filter(isTransient)
    .map((code) => `${status[errorToStatus(new KvorumError(code, "")).code]} ${code}`);
  expect(listed.sort()).toEqual(transient.sort());
});
