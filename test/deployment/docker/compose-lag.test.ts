// `compose up --lag` on real containers. The lag is measured twice: by a scenario, and by polling the web example with this process's clock.
// @module-tag full
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Report } from "@kvorum/report";
import { afterAll, expect, test, vi } from "vitest";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";
import { Workplace } from "../../support/kvorum.ts";
import { WebServer } from "../../support/web-server.ts";

const SERVER = join(REPOSITORY_DIRECTORY, "examples", "web", "server.ts");
const ON_COMPOSE = ["--cluster", "compose"];
const ORDERS = 10;

const workplace = new Workplace();
let earlierOrder: string | undefined;

afterAll(async () => {
  await workplace.run("compose", "down", "--volumes");
  await workplace[Symbol.asyncDispose]();
});

async function startServer(region: string): Promise<WebServer> {
  const { urls } = await workplace.json<{ urls: Record<string, string> }>("status", ...ON_COMPOSE);
  return await WebServer.start([process.execPath, SERVER], workplace.directory, {
    ...process.env,
    KVORUM_KV_PATH: urls[region],
  });
}

async function statusOfOrder(
  { url }: WebServer,
  { id, cookie = "" }: { id: string; cookie?: string },
): Promise<number> {
  const response = await fetch(`${url}/orders?id=${id}`, { headers: { cookie } });
  await response.body?.cancel();
  return response.status;
}

test.for([
  [2, "2 s"],
  [600, "10 minutes"],
] as const)(
  "--lag of %i s (%s): is the lag, is no fault, keeps the data, and shows a lost bookmark",
  { timeout: 2_400_000 },
  async ([seconds, duration]) => {
    const delayMs = 1_000 * seconds;
    const sentence = `Mumbai applies writes ${duration} late, on purpose.`;
    const first = earlierOrder === undefined ? ["--topology", "us-east-1,ap-south-1", "--port-offset", "4300"] : [];
    const up = await workplace.run("compose", "up", ...first, "--lag", `Mumbai=${seconds}s`);
    expect(up.stdout, up.stderr).toContain(sentence);
    await using virginia = await startServer("us-east-1");
    await using mumbai = await startServer("ap-south-1");
    if (earlierOrder !== undefined) {
      expect(await statusOfOrder(mumbai, { id: earlierOrder })).toBe(200);
    }

    // The run comes first and overlaps the rest, since it would wait for any earlier order. Its writes show that its load has begun.
    const readHeldEntries = async (): Promise<number | undefined> =>
      (await workplace.json<{ datacenters: { heldEntries: number }[] }>("status", ...ON_COMPOSE)).datacenters.at(-1)
        ?.heldEntries;
    const run = workplace.run("run", "replication-lag", ...ON_COMPOSE, "--out", "report");
    await vi.waitFor(async () => expect(await readHeldEntries()).toBeGreaterThan(10), {
      timeout: delayMs + 120_000,
      interval: 2_000,
    });
    for (let count = 0; count < ORDERS; count++) {
      const { id, cookie } = await virginia.placeOrder();
      expect([await statusOfOrder(mumbai, { id }), await statusOfOrder(mumbai, { id, cookie })]).toEqual([404, 200]);
    }
    expect((await workplace.run("status", ...ON_COMPOSE)).stdout).toContain(sentence);

    const sentAtMs = performance.now();
    const { id } = await virginia.placeOrder();
    const acknowledgedAtMs = performance.now();
    let missedAtMs = acknowledgedAtMs;
    await vi.waitUntil(
      async () => {
        const askedAtMs = performance.now();
        const isVisible = (await statusOfOrder(mumbai, { id })) === 200;
        missedAtMs = isVisible ? missedAtMs : askedAtMs;
        return isVisible;
      },
      { timeout: 2 * delayMs, interval: delayMs / 200 },
    );
    expect(performance.now() - sentAtMs).toBeGreaterThan(0.95 * delayMs);
    expect(missedAtMs - acknowledgedAtMs).toBeLessThan(1.05 * delayMs);
    earlierOrder = id;

    const { stdout, stderr } = await run;
    expect(stdout, stderr).toContain(sentence);
    const report: Report = JSON.parse(readFileSync(join(workplace.directory, "report", "report.json"), "utf8"));
    const lagMs = report.regions.find(({ region }) => region === "ap-south-1")?.replicationLagMs?.p50 ?? 0;
    expect(Math.abs(lagMs / delayMs - 1), stdout).toBeLessThan(0.05);
    expect(
      report.checks.filter(({ name }) => /^(replicas|durability):/.test(name)),
      stdout,
    ).toMatchObject([{ ok: true }, { ok: true }]);
    expect((await workplace.run("doctor", ...ON_COMPOSE)).stdout).toContain("no state is older than");
  },
);
