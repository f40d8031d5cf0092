import { parseDatacenterId } from "@kvorum/base";
import type { InjectedLag } from "@kvorum/wan";
import { expect, test, vi } from "vitest";
import type { FaultControls } from "../fault-controls.ts";
import type { FaultDraw } from "../fault-kind.ts";
import {
  describeFault,
  faultActionSchema,
  faultKind,
  injectFault,
  labelFault,
  plannedFaultSchema,
  resolveFault,
} from "../faults.ts";
import type { Places } from "../targets.ts";

const lag = faultKind("lag");
const datacenters = ["eu-a", "eu-b"].map(parseDatacenterId);
const actionOf = (amount: InjectedLag | null) => ({ kind: "lag", datacenters, lag: amount }) as const;
const stepOf = (delay: unknown) => ({ kind: "lag", target: "eu", delay });

test.for<[string, InjectedLag]>([
  ["pause", "pause"],
  ["2s", 2_000],
  ["10m", 600_000],
])("lag: a step with the delay %s gives an action on the target's datacenters", ([delay, amount]) => {
  const places = { datacentersAt: (name: string) => (name === "eu" ? datacenters : []) } as unknown as Places;
  const action = resolveFault(plannedFaultSchema.parse(stepOf(delay)), places);
  expect(faultActionSchema.parse(action)).toEqual(actionOf(amount));
});

test.for(["601s", "stop", "", 2_000])("lag: a step with the delay %j is refused, with the allowed values", (delay) => {
  expect(plannedFaultSchema.safeParse(stepOf(delay)).error?.issues).toMatchObject([
    { path: ["delay"], message: expect.stringMatching(/10m.*pause/) },
  ]);
});

test.for([
  [null, true],
  [0, true],
  [-1, false],
  [600_001, false],
  ["2s", false],
])("lag: an action with the lag %j is valid: %s", ([amount, isValid]) => {
  expect(faultActionSchema.safeParse({ kind: "lag", datacenters, lag: amount }).success).toBe(isValid);
});

test.for<[InjectedLag | null, string]>([
  [2_000, "startLag"],
  [0, "startLag"],
  ["pause", "startLag"],
  [null, "setLag"],
])("lag: only the start of a fault waits for earlier writes: %j uses %s", async ([amount, control]) => {
  const called = vi.fn();
  const controls = Object.fromEntries(lag.needs.map((name) => [name, called.bind(null, name)]));
  await injectFault(actionOf(amount), controls as unknown as FaultControls);
  expect(called).toHaveBeenCalledExactlyOnceWith(control, datacenters, amount);
});

test("lag: its inverse returns to the topology's delay, and has no inverse", () => {
  expect(([2_000, 0, "pause", null] as const).map((amount) => lag.undo?.(actionOf(amount)))).toEqual([
    ...Array(3).fill(actionOf(null)),
    null,
  ]);
});

test.for<[InjectedLag | null, RegExp, string]>([
  [2_000, /2 s/, "2 s"],
  ["pause", /paused/, "paused"],
  [null, /ended/, "0 ms"],
])("lag: the description of %j has its datacenters and its amount", ([amount, state, detail]) => {
  expect(describeFault(actionOf(amount))).toMatch(state);
  expect(describeFault(actionOf(amount))).toContain("eu-a, eu-b");
  expect(labelFault(actionOf(amount)).detail).toBe(detail);
});

/** For each side of the four-sided die that chooses a pause, the actions with the shortest and the longest delay. */
function drawAll({ isExtreme = false, isRare = false }) {
  const places = { datacenter: () => datacenters[0], wholeRegion: () => datacenters, chance: () => isRare, isExtreme };
  return [1, 2, 3, 4].flatMap((side) =>
    [Math.min, Math.max].map((end) => {
      const between = (min: number, max: number) => (max === 4 ? side : end(min, max));
      return lag.draw?.({ ...places, between } as unknown as FaultDraw);
    }),
  );
}

test.for<[boolean, number]>([
  [false, 5_000],
  [true, 30_000],
])("lag: half of the drawn faults are pauses (in the simulator: %s), and delays reach %i ms", ([isExtreme, maxMs]) => {
  const amounts = [200, maxMs, 200, maxMs, "pause", "pause", "pause", "pause"] as const;
  expect(drawAll({ isExtreme })).toEqual(amounts.map(actionOf));
});

test("lag: some drawn faults affect one datacenter", () => {
  expect(drawAll({ isRare: true })[0]).toMatchObject({ datacenters: ["eu-a"] });
});
