import { expect, test } from "vitest";
import { runText } from "../testing/run-text.ts";

const OWN_WRITES = `
name: own-writes
duration: 4s
workloads:
  - { kind: traveller, clientRegion: europe-west3, itinerary: [europe-west3], ratePerSecond: 8, consistency: eventual }
`;

test("a report names the replica that served a client's reads, and how briefly they missed its own write", async () => {
  const { regions, servedBy = [], answer } = await runText(OWN_WRITES, { extends: "deploy" });
  const { reads, stale, stalenessMs } = regions.find(({ region }) => region === "europe-west3")?.staleReads ?? {};
  expect(servedBy).toMatchObject([{ region: "europe-west3", reads, staleMax: stale, freshAfterMs: { count: stale } }]);
  expect(stalenessMs?.p50).toBeGreaterThan(40);
  expect(servedBy[0]?.freshAfterMs.p50).toBeLessThan(2);
  expect(answer?.[0]?.text).toMatch(
    new RegExp(
      `For Frankfurt, ${servedBy[0]?.datacenter} served ${reads} reads \\(.*% stale, fresh a median of .* ms later\\)`,
    ),
  );
});

test("behind a slow link, a stale read is fresh after half of the added round trip", async () => {
  const timeline =
    'timeline: [{ at: 0s, fault: { kind: slow-link, a: "relay:europe-west3", b: us-east4, rttMs: 289 } }]';
  const { servedBy = [] } = await runText(`${OWN_WRITES}${timeline}`, { extends: "deploy" });
  expect(servedBy[0]?.freshAfterMs.p50).toBeCloseTo((289 - 89) / 2, -1);
});

test("under the adversary, the report does not say when a read would have been fresh", async () => {
  const { answer } = await runText(`${OWN_WRITES}adversary: 500ms`, { extends: "deploy" });
  expect(answer?.[0]?.text).toMatch(/served \d+ reads \([\d.]+% stale\)/);
});
