// Action records for tests.
import type { FaultAction } from "@kvorum/cluster";
import type { ActionOutcome } from "../../protocol/update.ts";
import type { ActionRecord } from "../model.ts";

/** @param outcome null: it is in flight */
export function faultRecord(action: FaultAction, outcome: ActionOutcome | null): ActionRecord {
  return {
    id: 1,
    atMs: 1_000,
    act: { kind: "fault", action },
    ended: outcome === null ? null : { atMs: 2_000, outcome },
  };
}
