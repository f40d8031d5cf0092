import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ClusterRecord, PROCESS_SITE, readSituation } from "@kvorum/launchers";
import { topologyFrom } from "@kvorum/wan";
import { expect, onTestFinished, test } from "vitest";
import { createPaint } from "../../output/paint.ts";
import { statusDocument } from "./status-document.ts";
import { formatStatus } from "./status-text.ts";

/** Three voters whose port accepts connections and never answers, as that of a process without CPU time. */
async function readStarved(pid: number | null) {
  const server = createServer((socket) => socket.on("error", () => {}).unref()).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const topology = topologyFrom("local");
  const record: ClusterRecord = {
    ...{ id: "starved", directory: join(tmpdir(), "kvorum-absent"), keepsData: true, startedAtMs: 0, seed: 1 },
    ...{ launcherPid: null, configuration: null, settings: {}, regionPorts: {}, accessToken: null, topology },
    datacenters: topology.regions.flatMap(({ region, datacenters }) =>
      datacenters.map((datacenter) => ({ datacenter, region, host: "127.0.0.1", grpcPort: port, httpPort: port })),
    ),
    site: { ...PROCESS_SITE, find: async ({ datacenters }) => datacenters.map(() => ({ pid, state: "running" })) },
  };
  return await readSituation(record, undefined);
}

test("status: a running datacenter that does not answer in time is slow, and may be the leader", async () => {
  const situation = await readStarved(1);
  const text = formatStatus(situation, createPaint(false));
  expect(text).toMatch(/^leader unknown .* 3 datacenters: 3 slow$.*voter slow.*running, but slow to answer/ms);
  expect(text).not.toMatch(/down|no leader|not responding/);
  const slow = { up: false, slow: true };
  expect(statusDocument(situation)).toMatchObject({ datacenters: [slow, slow, slow] });
});

test("status: a datacenter whose process is unknown is not called slow", async () => {
  expect(formatStatus(await readStarved(null), createPaint(false))).toMatch(/0 of 3 datacenters up.*voter silent/s);
});
