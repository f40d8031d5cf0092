// The specimens import kvorum/testing/register, which redirects openKv() for the rest of the process.
// @module-tag full
import { explore, findRaces, formatRaceReport, type RaceSpec } from "kvorum/testing";
import { expect, test, vi } from "vitest";
import { APPLICATION_SPECIMENS } from "../races/application-specimens.ts";
import { ASSERTED_SPECIMENS } from "../races/asserted-specimens.ts";
import { PAIR_SPECIMENS } from "../races/pair-specimens.ts";
import { readUnrelated } from "../races/specimen.ts";

vi.setConfig({ testTimeout: 300_000 });

/** On a busy machine, scrypt can take longer than the default. */
const STUCK_AFTER_MS = 20_000;
/** Runs behind unrelated reads cost more, and 30 are enough to find every bug. */
const VARIANTS = [
  { pad: async () => undefined, runs: 200 },
  { pad: readUnrelated, runs: 30 },
];

test.each(Object.entries(ASSERTED_SPECIMENS))(
  "explore: finds %s within 200 runs, also behind unrelated reads, and passes its twin",
  async (_, { test: body, cause, faults }) => {
    for (const { pad, runs } of VARIANTS) {
      const search = (isFixed: boolean, replay?: string) =>
        explore((world) => body(world, { isFixed, pad }), { runs, faults, replay });
      const error = await search(false).catch((thrown) => thrown);
      expect(error, error.message).toMatchObject({ code: "expectation_failed", details: { cause } });
      await expect(search(false, error.details.replay)).rejects.toMatchObject({ details: { cause } });
      await search(true);
    }
  },
);

test.each(Object.entries({ ...PAIR_SPECIMENS, ...APPLICATION_SPECIMENS }))(
  "findRaces: finds %s within 200 runs, also behind unrelated reads, and passes its twin",
  async (_, { create, finding }) => {
    for (const { pad, runs } of VARIANTS) {
      const padded = ({ setup, actions }: RaceSpec): RaceSpec => ({
        setup,
        actions: Object.fromEntries(
          Object.entries(actions).map(([name, action]) => [name, (kv, data) => pad(kv).then(() => action(kv, data))]),
        ),
      });
      const report = await findRaces(padded(create(false)), { runs, stuckAfterMs: STUCK_AFTER_MS });
      expect(
        report.findings.map(({ kind, cause }) => `${kind} ${cause}`),
        formatRaceReport(report),
      ).toContain(finding);
      expect(report.ok).toBe(!finding.startsWith("race"));
      const twin = await findRaces(padded(create(true)), { runs, stuckAfterMs: STUCK_AFTER_MS });
      expect(formatRaceReport(twin)).toMatch(/^No races in/);
    }
  },
);

test("explore: delivers a message twice also to a listener that runs one handler at a time", async () => {
  const search = (isIdempotent: boolean) =>
    explore(async (world) => {
      const { kv } = world;
      const send = async (): Promise<void> => {
        // Without a check, which only this listener's concurrency makes safe.
        if (!isIdempotent || (await kv.get(["sent"])).value === null) {
          await kv.atomic().sum(["sent"], 1n).commit();
        }
      };
      void kv.listenQueue(send, { concurrency: 1 });
      await world.together({ shop: (own) => own.enqueue("mail") });
      expect((await kv.get<{ value: bigint }>(["sent"])).value?.value).toBe(1n);
    });
  await expect(search(false)).rejects.toMatchObject({ details: { cause: "redelivery" } });
  await search(true);
});
