import { expect, test } from "vitest";
import type { NodeStatus } from "./connections.ts";
import { nodeStatusFromMessage, nodeStatusToMessage } from "./node-status-message.ts";

test("node status: the age that release 0.8.0 sends is not taken for a bound", () => {
  const ages = { freshnessAgeMs: 240, backlogAgeMs: null };
  const message = nodeStatusToMessage({ ...ages, lease: null, catchUp: null } as NodeStatus);
  expect(nodeStatusFromMessage(message)).toMatchObject(ages);
  const earlier = { ...message, freshnessAgeMs: 0, backlogAgeMs: null };
  expect(nodeStatusFromMessage(earlier)).toMatchObject({ freshnessAgeMs: null, backlogAgeMs: 0 });
});
