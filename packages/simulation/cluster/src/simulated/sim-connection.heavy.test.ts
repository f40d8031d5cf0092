import { mustExist } from "@kvorum/base";
import { findPreset } from "@kvorum/wan";
import { expect, test, vi } from "vitest";
import { clockBehind, Gate } from "../timeline/gate.ts";
import { settlingClock } from "./cluster-time.ts";
import { createSimCluster } from "./sim-cluster.ts";
import { type ConnectionContext, SimConnection } from "./sim-connection.ts";

test("SimConnection: a call that times out replaces a socket that is stuck in retransmission", async () => {
  await using cluster = await createSimCluster({ topology: mustExist(findPreset("local"), "local"), seed: 1 });
  const { time, network, datacenters, sampling } = cluster;
  const node = mustExist(datacenters[0], "a datacenter");
  const gate = new Gate(settlingClock(time).callSoon);
  const client = { name: "client", region: node.region, gate, clock: clockBehind(gate, settlingClock(time)) };
  const context: ConnectionContext = { time, network, datacenters, sampling, listener: {}, served: new WeakMap() };
  const opened = vi.spyOn(network, "openPath");
  const connection = new SimConnection(context, client, node);
  const stuck = opened.mock.results.map(({ value }) => value);
  const send = network.sendClient.bind(network);
  vi.spyOn(network, "sendClient").mockImplementation((path, ...rest) =>
    stuck.includes(path) ? undefined : send(path, ...rest),
  );

  await expect(time.passing(connection.ping(1_000))).rejects.toMatchObject({ code: "deadline_exceeded" });
  await expect(time.passing(connection.ping(1_000))).resolves.toMatchObject({ datacenter: node.id });
});
