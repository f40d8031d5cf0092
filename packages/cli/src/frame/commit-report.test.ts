import { expect, test } from "vitest";
import { reportCommit } from "./commit-report.ts";

const KV = { bookmark: "0:3" };
const COMMITTED = { ok: true, versionstamp: "00000000000000030000" } as const;

test("reportCommit: says how long a commit took and where it is durable", async () => {
  const report = await reportCommit(KV, async () => ({ ...COMMITTED, datacentersDurable: 2 }));
  expect(report.document).toEqual({
    ...COMMITTED,
    datacentersDurable: 2,
    bookmark: "0:3",
    tookMs: expect.any(Number),
  });
  expect(report.text).toMatch(
    /^committed at versionstamp 00000000000000030000 in [\d.]+ ms, durable in 2 datacenters\n$/,
  );
  const alone = await reportCommit(KV, async () => ({ ...COMMITTED, datacentersDurable: 1 }));
  expect(alone.text).toMatch(/durable in 1 datacenter\n$/);
});

test("reportCommit: a failed check gives exit code 1", async () => {
  const report = await reportCommit(KV, async () => ({ ok: false }));
  expect(report).toMatchObject({ exitCode: 1, document: { ok: false, versionstamp: null } });
});
