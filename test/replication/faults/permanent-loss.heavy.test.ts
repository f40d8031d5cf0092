// Hosts that never return: the doctor's steps restore service, and none of the failovers that it prints is refused.
import { run } from "@kvorum/fault-search";
import { expect, test } from "vitest";
import { planOfScript } from "../../support/operator-script.ts";

/** Every loss of these topologies that stops writes and leaves a host. Each digit is the datacenters of one region. */
const LOSSES = ["322", "331", "33", "111", "3"].flatMap((shape) => {
  const sizes = [...shape].map(Number);
  const counts = sizes.reduce<number[][]>(
    (all, size) => all.flatMap((head) => Array.from({ length: size + 1 }, (_, n) => [...head, n])),
    [[]],
  );
  return counts
    .filter((lost) => {
      const regions = lost.filter((count, i) => count === sizes[i]).length;
      return regions < sizes.length && (2 * (lost[0] ?? 0) > (sizes[0] ?? 0) || (sizes.length === 3 && regions === 2));
    })
    .map((lost) => ({ shape, lost: lost.join("") }));
});

function namesOf(counts: string): readonly string[] {
  return [...counts].flatMap((count, i) => Array.from({ length: Number(count) }, (_, n) => `${"abc"[i]}${n + 1}`));
}

test("permanent loss: there are 48 cases", () => {
  expect(LOSSES).toHaveLength(48);
});

for (const [i, { shape, lost }] of LOSSES.entries()) {
  test(`permanent loss: ${lost} of ${shape}`, { tags: i % 8 === 7 ? [] : ["full"] }, async () => {
    const script = `lose ${namesOf(lost).join(",")}`;
    const { violations, probes } = await run(planOfScript({ names: namesOf(shape).join(" "), script }));
    expect(violations).toEqual([]);
    expect(Object.keys(probes).filter((name) => /_failed|all_data_lost/.test(name))).toEqual([]);
  });
}
