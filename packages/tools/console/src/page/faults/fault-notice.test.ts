import { parseDatacenterId, parseRegion } from "@kvorum/base";
import { expect, test } from "vitest";
import type { Scene } from "../../protocol/scene.ts";
import type { Event } from "../../protocol/update.ts";
import type { ActionRecord } from "../model.ts";
import { faultRecord, writeRecord } from "../testing/action-records.ts";
import { SCENE } from "../testing/staged-updates.ts";
import { faultNotices } from "./fault-notice.ts";

const FORCED = { kind: "failover", to: parseRegion("europe-west3"), force: true } as const;
const PLANNED = { ...FORCED, force: false };
const HEAL = { ...faultRecord({ kind: "heal", a: null, b: null }, { kind: "done" }), id: 2 };
const REFUSAL = { kind: "failed", code: "expectation_failed", message: "pass --primary-down" } as const;
const IN_FRANKFURT: Scene = {
  ...SCENE,
  primaryRegion: FORCED.to,
  datacenters: SCENE.datacenters.map((one) => ({ ...one, part: one.region === FORCED.to ? "voter" : "learner" })),
};

function textsOf(records: readonly ActionRecord[], scene = SCENE, events: readonly Event[] = []): readonly string[] {
  return faultNotices({ records, events, scene }).map(({ description }) => description);
}

test("faultNotices: lists the lost writes of the two clients, counts the others, and names their branch", () => {
  const lost = { commits: 2, versionstamps: ["0001", "0002"] };
  const record = faultRecord(FORCED, { kind: "failed_over", epoch: 2, lost });
  const kept = { kind: "branch_kept", atMs: 9_000, datacenter: "us-east4-a", branch: "epoch-1", entries: 2 } as const;
  const write = writeRecord({ value: "one", versionstamp: "0001", position: "0001" }, 903);
  expect(faultNotices({ records: [write, record], events: [kept], scene: SCENE })).toEqual([
    {
      id: record.id,
      severity: "bad",
      description: "Frankfurt took over by force. 2 acknowledged writes were lost.",
      lost: {
        known: [{ versionstamp: "0001", wrote: "cart = one" }],
        others: 1,
        branches: ["us-east4-a keeps the lost writes as branch epoch-1"],
      },
    },
  ]);
});

test("faultNotices: lost writes are still shown after a heal, and after a planned failover back", () => {
  const forced = faultRecord(FORCED, { kind: "failed_over", epoch: 1, lost: { commits: 1, versionstamps: ["0001"] } });
  const back = faultRecord({ ...PLANNED, to: parseRegion("us-east4") }, { kind: "failed_over", epoch: 1, lost: null });
  const loss = "Frankfurt took over by force. 1 acknowledged write was lost.";
  expect(textsOf([forced, HEAL])).toEqual([loss]);
  expect(textsOf([forced, { ...back, id: 3 }])).toEqual(["The failover to Virginia lost nothing.", loss]);
});

test("faultNotices: a failover warns of too few voters, and its notice ends with the next failover", () => {
  const records = [faultRecord(PLANNED, { kind: "failed_over", epoch: 1, lost: null })];
  expect(textsOf(records, IN_FRANKFURT)).toEqual([
    "The failover to Frankfurt lost nothing. With 2 voters in Frankfurt, one failure there stops writes.",
  ]);
  expect(textsOf(records, SCENE)).toEqual([]);
  expect(textsOf(records, { ...IN_FRANKFURT, epoch: 3 })).toEqual([]);
});

test("faultNotices: a refused failover is named with a remedy, until a fault is healed here or elsewhere", () => {
  const refused = faultRecord(PLANNED, REFUSAL);
  expect(textsOf([refused])).toEqual([expect.stringMatching(/^The planned failover to Frankfurt failed\..*Heal/)]);
  expect(textsOf([refused, HEAL])).toEqual([]);
  expect(textsOf([refused], SCENE, [{ kind: "healed", id: "link", atMs: 3_000 }])).toEqual([]);
});

test("faultNotices: without a region lease, the remedy is a kill and not a flag", () => {
  const past = { records: [faultRecord(FORCED, REFUSAL)], events: [], scene: { ...SCENE, isLeaseOff: true } } as const;
  expect(JSON.stringify(faultNotices(past))).toMatch(/Virginia could still be serving\. Kill it first\."}]$/);
});

test("faultNotices: any other failed action names its target", () => {
  const kill = { kind: "kill", datacenters: [parseDatacenterId("us-east4-a")] } as const;
  const failed = faultRecord(kill, { kind: "failed", code: "invalid_argument", message: "it is on another host" });
  expect(textsOf([failed])).toEqual(["The action “kill” on us-east4-a failed: it is on another host"]);
});
