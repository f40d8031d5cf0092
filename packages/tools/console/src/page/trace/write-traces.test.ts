import { expect, test } from "vitest";
import type { ActionOutcome, Event } from "../../protocol/update.ts";
import type { ActionRecord } from "../model.ts";
import { tracesOf } from "./write-traces.ts";

const VERSIONSTAMP = "00000000000000020000";
const SET = { kind: "set", client: "a", region: "us-east4", key: "order", value: "2" } as const;
const WRITTEN: ActionOutcome = { kind: "written", versionstamp: VERSIONSTAMP, datacentersDurable: 2, legs: [] };
const WRITE: ActionRecord = { id: 1, atMs: 10, act: SET, ended: { atMs: 12, outcome: WRITTEN } };

function published(atMs: number, title: string): Event {
  return { kind: "trace", id: 1, atMs, spaceTime: { title, sentence: "", places: [], steps: [], arrows: [] } };
}

test("traces: of two traces of a write, the later one is used", () => {
  const [trace] = tracesOf([WRITE], [published(100, "as far as it got"), published(200, "everywhere")]);
  expect(trace).toMatchObject({ spaceTime: { title: "everywhere" }, isLost: false });
});

test("traces: a write lost in a forced failover does not get the trace of its replacement", () => {
  const lost = { commits: 1, versionstamps: [VERSIONSTAMP] };
  const failover: ActionRecord = {
    id: 2,
    atMs: 150,
    act: { kind: "fault", action: { kind: "heal", a: null, b: null } },
    ended: { atMs: 160, outcome: { kind: "failed_over", epoch: 1, lost } },
  };
  const [trace] = tracesOf([WRITE, failover], [published(100, "as far as it got"), published(200, "another write")]);
  expect(trace).toMatchObject({ spaceTime: { title: "as far as it got" }, isLost: true });
});
