import { expect, test } from "vitest";
import type { Update } from "../protocol/update.ts";
import { EVENTS_KEPT_MAX } from "./limits.ts";
import { UpdateHistory } from "./update-history.ts";

function healed(id: string): Update {
  return { kind: "event", event: { kind: "healed", id, atMs: 0 } };
}

test("UpdateHistory: of many events the last ones are kept, in their order", () => {
  const history = new UpdateHistory();
  for (let id = 0; id <= EVENTS_KEPT_MAX; id += 1) {
    history.add([healed(`${id}`)]);
  }
  expect(history.updates.length).toBe(EVENTS_KEPT_MAX);
  expect(history.updates[0]).toEqual(healed("1"));
  expect(history.updates.at(-1)).toEqual(healed(`${EVENTS_KEPT_MAX}`));
});

test("UpdateHistory: flows are not retained", () => {
  const history = new UpdateHistory();
  history.add([{ kind: "flows", flows: [] }]);
  expect(history.updates).toEqual([]);
});
