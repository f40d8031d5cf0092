// Hosts that never return: the doctor's steps restore service, and none of the failovers that it prints is refused.
import { run } from "@kvorum/fault-search";
import { expect, test } from "vitest";
import { planOfScript } from "../../support/operator-script.ts";

/** The number of datacenters in each region. The first region is the primary. */
const TOPOLOGIES = [[3, 2, 2], [3, 3, 1], [3, 3], [1, 1, 1], [3]];

/** Every loss of these topologies that stops writes and leaves a host. `lost` counts the lost datacenters of each region. */
const LOSSES = TOPOLOGIES.flatMap((sizes) =>
  lossesOf(sizes)
    .filter((lost) => {
      const lostRegions = lost.filter((count, i) => count === sizes[i]).length;
      const losesQuorum = 2 * (lost[0] ?? 0) > (sizes[0] ?? 0);
      const losesLease = 2 * lostRegions > sizes.length;
      return lostRegions < sizes.length && (losesQuorum || losesLease);
    })
    .map((lost) => ({ datacenters: namesOf(sizes), lost: namesOf(lost) })),
);

/** The probes of a repair that succeeds. Any other, such as that of a failed command, fails the test under whatever name. */
const SUCCESS_PROBE = /^(?:fault_lose|remedy_\w+|\w+_(?:checked|done|restored)|unpreventable_loss)$/;

test("permanent loss: there are 48 cases", () => {
  expect(LOSSES).toHaveLength(48);
});

for (const [i, { datacenters, lost }] of LOSSES.entries()) {
  const name = `permanent loss: ${lost.join(" ")} of ${datacenters.join(" ")}`;
  test(name, { tags: i % 8 === 7 ? [] : ["full"] }, async () => {
    const plan = planOfScript({ names: datacenters.join(" "), script: `lose ${lost.join(",")}` });
    const { violations, probes } = await run(plan);
    expect(violations).toEqual([]);
    expect(probes).toMatchObject({ fault_lose: 1 });
    expect(Object.keys(probes).filter((probe) => !SUCCESS_PROBE.test(probe))).toEqual([]);
  });
}

/** Every combination of 0 to all datacenters per region. */
function lossesOf([size, ...others]: readonly number[]): readonly (readonly number[])[] {
  if (size === undefined) {
    return [[]];
  }
  return Array.from({ length: size + 1 }, (_, count) => lossesOf(others).map((rest) => [count, ...rest])).flat();
}

/** [2, 1] gives a1, a2 and b1: the letter is the region. */
function namesOf(counts: readonly number[]): readonly string[] {
  return counts.flatMap((count, i) => Array.from({ length: count }, (_, n) => `${"abc"[i]}${n + 1}`));
}
