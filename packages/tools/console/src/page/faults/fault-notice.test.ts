import { parseRegion } from "@kvorum/base";
import { expect, test } from "vitest";
import { faultRecord, writeRecord } from "../testing/action-records.ts";
import { faultNotice } from "./fault-notice.ts";

const FORCED = { kind: "failover", to: parseRegion("europe-west3"), force: true } as const;

test("faultNotice: counts the writes that a forced failover lost, and names their branch once it is known", () => {
  const lost = { commits: 2, versionstamps: ["0001", "0002"] };
  const record = faultRecord(FORCED, { kind: "failed_over", epoch: 2, lost });
  const kept = { kind: "branch_kept", atMs: 9_000, datacenter: "us-east4-a", branch: "epoch-1", entries: 2 } as const;
  const write = writeRecord({ value: "one", versionstamp: "0001", position: "0001" }, 903);
  expect(faultNotice([write, record], [kept])).toEqual({
    id: record.id,
    severity: "bad",
    description: "Frankfurt took over by force. 2 acknowledged writes were lost.",
    lostWrites: [
      { versionstamp: "0001", wrote: "cart = one" },
      { versionstamp: "0002", wrote: null },
    ],
    branches: ["us-east4-a keeps the lost writes as branch epoch-1"],
  });
});

test("faultNotice: lost writes are still shown after the links are healed", () => {
  const lost = { commits: 1, versionstamps: ["0001"] };
  const failover = faultRecord(FORCED, { kind: "failed_over", epoch: 2, lost });
  const healed = faultRecord({ kind: "heal", a: null, b: null }, { kind: "done" });
  expect(faultNotice([failover, healed], [])?.description).toContain("1 acknowledged write was lost");
});

test("faultNotice: a planned failover loses nothing", () => {
  const record = faultRecord({ ...FORCED, force: false }, { kind: "failed_over", epoch: 1, lost: null });
  expect(faultNotice([record], [])?.description).toBe("Frankfurt takes the writes. Nothing was lost.");
});

test("faultNotice: a failed fault shows its error", () => {
  const record = faultRecord(FORCED, {
    kind: "failed",
    code: "unavailable",
    message: "no majority of regions promised",
  });
  expect(faultNotice([record], [])).toMatchObject({ severity: "bad", description: "no majority of regions promised" });
});

test("faultNotice: a fault that is visible on the map has no notice", () => {
  expect(faultNotice([faultRecord({ kind: "heal", a: null, b: null }, { kind: "done" })], [])).toBeNull();
});
