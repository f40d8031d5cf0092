// Planned and forced failovers on real processes: every acknowledged write is kept or listed on the certificate.
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  type BranchListDocument,
  type FailoverDocument,
  isConverged,
  numbersUnder,
  type StatusDocument,
  statusWhen,
  upThreeRegions,
  Writer,
} from "../../support/failover.ts";
import { type UpDocument, Workplace } from "../../support/kvorum.ts";

const workplace = new Workplace();
let cluster: UpDocument;

beforeAll(async () => {
  cluster = await upThreeRegions(workplace);
});

afterAll(async () => {
  await workplace[Symbol.asyncDispose]();
});

test.each([
  { from: "east", to: "west", voters: ["west-a", "west-b"] },
  { from: "west", to: "east", voters: ["east-a", "east-b", "east-c"] },
])(
  "failover: a planned one to $to keeps the writes of every region, reports the outage, and has no certificate",
  { tags: ["full"] },
  async ({ from, to, voters }) => {
    const regions = ["east", "west", "north"];
    const prefixOf = (region: string) => `to ${to}, from ${region}`;
    const writers = regions.map(
      (region) => new Writer(cluster, { prefix: prefixOf(region), region, timeoutMs: 20_000 }),
    );
    await Promise.all(writers.map((writer) => writer.untilAcknowledged(20)));
    const done = await workplace.json<FailoverDocument>("failover", "--to", to);
    await Promise.all(writers.map((writer) => writer.untilAcknowledged(20)));
    await Promise.all(writers.map((writer) => writer.stop()));
    expect(done).toMatchObject({ fromRegion: from, toRegion: to, forced: false, epoch: 0, certificate: null });
    expect(done.pauseMs).toBeGreaterThan(0);
    expect(writers.flatMap(({ unknown }) => unknown)).toEqual([]);
    expect(await Promise.all(regions.map((region) => numbersUnder(workplace, prefixOf(region))))).toEqual(
      writers.map(({ acknowledged }) => acknowledged.map(({ number }) => number)),
    );
    const status = await statusWhen(workplace, isConverged);
    expect(status).toMatchObject({ primaryRegion: to, epoch: 0, leader: expect.stringMatching(`^${to}-`) });
    expect(status.configuration.voters.toSorted()).toEqual(voters);
  },
);

test("leader: transfers leadership to another voter, and rejects a non-voter", async () => {
  const { leader } = await workplace.json<StatusDocument>("status");
  const other = leader === "east-a" ? "east-b" : "east-a";
  expect(await workplace.json("leader", "--to", other)).toMatchObject({ leader: other, before: leader });
  expect((await workplace.run("leader", "--to", "north-a")).exitCode).toBe(2);
});

test("failover: forcing it while the primary region is healthy and reachable is refused, with the alternative", async () => {
  await statusWhen(workplace, isConverged);
  const { exitCode, stderr } = await workplace.run("failover", "--to", "west", "--force");
  expect(exitCode).toBe(1);
  expect(stderr).toContain("kvorum failover --to west");
});

test("failover: a forced one certifies the lost acknowledged writes; the old region returns as learners", async () => {
  const writer = new Writer(cluster, { prefix: "forced", region: "east", timeoutMs: 1_000 });
  await writer.untilAcknowledged(5);
  await workplace.json("fault", "partition", "east", "west");
  // These reach the north alone: the west has to fetch them there before it begins the epoch.
  const onlyNorth = writer.acknowledged.at(-1)?.number ?? 0;
  await writer.untilAcknowledged(5);
  await workplace.json("fault", "partition", "east");
  // Until the region lease expires, writes are acknowledged but never leave the region. On a busy machine it expires before the
  // command has exited, so the test cannot wait for further acknowledgements.
  await writer.untilCompleted(5);
  const killed = ["east-a", "east-b", "east-c"].map((datacenter) => workplace.json("fault", "kill", datacenter));
  await Promise.all(killed);
  await writer.stop();
  const acknowledged = writer.acknowledged.map(({ versionstamp }) => versionstamp);
  const done = await workplace.json<FailoverDocument>("failover", "--to", "west", "--force");
  expect(done).toMatchObject({ fromRegion: "east", toRegion: "west", forced: true });
  const { epoch } = done;
  expect(epoch).toBeGreaterThan(0);
  const surviving = new Set(await numbersUnder(workplace, "forced"));
  expect(surviving).toContain(onlyNorth + 1);
  const gone = writer.acknowledged.filter(({ number }) => !surviving.has(number));
  const lost = new Set(done.certificate?.versionstamps);
  expect(done.certificate).toMatchObject({ exact: true });
  // The certificate lists every lost write; its other entries are commits with unknown outcome.
  expect(gone.filter(({ versionstamp }) => !lost.has(versionstamp))).toEqual([]);
  const surprises = (done.certificate?.versionstamps ?? []).filter((stamp) => !acknowledged.includes(stamp));
  expect(surprises.length).toBeLessThanOrEqual(writer.unknown.length);
  expect(gone.length).toBeGreaterThan(0);
  await workplace.json("fault", "heal");
  await Promise.all(["east-a", "east-b", "east-c"].map((name) => workplace.json("fault", "restart", name)));
  const status = await statusWhen(workplace, (found) => isConverged(found) && found.epoch === epoch);
  expect(status).toMatchObject({ epoch, primaryRegion: "west" });
  expect(isConverged(status)).toBe(true);
  const old = status.datacenters.filter(({ region }) => region === "east");
  expect(old).toMatchObject(old.map(() => ({ role: "learner", epoch })));
});

test("branch: quarantined writes are listed, shown with their keys, and can be committed again", {
  tags: ["full"],
}, async () => {
  const { branches } = await workplace.json<BranchListDocument>("branch", "list");
  const [branch] = branches;
  expect(branch).toMatchObject({ epoch: 0, id: expect.stringMatching(/^epoch-0-after-\d+$/) });
  const id = branch?.id ?? "";
  const shown = await workplace.json<{ commands: { mutations: { key: unknown[] }[] }[] }>(
    "branch",
    "show",
    id,
    "--limit",
    "10000",
  );
  const keys = shown.commands.flatMap(({ mutations }) => mutations.map(({ key }) => key));
  expect(keys.length).toBeGreaterThan(0);
  expect(keys.every(([prefix]) => prefix === "forced")).toBe(true);
  const exported = await workplace.run("branch", "export", id);
  expect(exported.stdout.trim().split("\n").length).toBe(shown.commands.length);
  const applied = await workplace.json<{ applied: number; alreadyThere: number }>("branch", "apply", id);
  expect(applied.applied + applied.alreadyThere).toBe(shown.commands.length);
  const again = await workplace.json<{ applied: number }>("branch", "apply", id);
  expect(again.applied).toBe(0);
  expect(await numbersUnder(workplace, "forced")).toEqual(expect.arrayContaining(keys.map(([, number]) => number)));
});
