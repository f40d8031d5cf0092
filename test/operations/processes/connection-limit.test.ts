// A real node whose ports are filled with idle connections.
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { openKv } from "@kvorum/sdk";
import { expect, onTestFinished, test } from "vitest";
import { NodeProcess } from "../../support/node-process.ts";

const CONNECTIONS_MAX = 100;
const TIMEOUT_MS = 60_000;

async function openIdle(port: unknown): Promise<Socket> {
  const socket = connect({ host: "127.0.0.1", port: Number(port) }).on("error", () => {});
  onTestFinished(() => void socket.destroy());
  await once(socket.resume(), "connect");
  return socket;
}

test("connection limit: idle connections stay within it, and lock out no client", async () => {
  await using node = await NodeProcess.create();
  node.start({ connectionsMax: CONNECTIONS_MAX });
  await node.untilServing();
  const { grpcPort, httpPort } = node.settings;
  for (let i = 0; i < 1.5 * CONNECTIONS_MAX; i++) {
    await Promise.all([openIdle(grpcPort), openIdle(httpPort)]);
  }
  using kv = await openKv(node.address, { timeoutMs: TIMEOUT_MS });
  expect(await kv.set(["a"], 1)).toMatchObject({ ok: true });
  const metrics = await (await fetch(`http://127.0.0.1:${httpPort}/metrics`)).text();
  for (const port of ["grpc", "http"]) {
    const read = (name: string): number =>
      Number(new RegExp(`^kvorum_${name}{port="${port}"} (.*)`, "m").exec(metrics)?.[1]);
    expect(read("connections")).toBeLessThanOrEqual(CONNECTIONS_MAX);
    expect(read("connections_evicted_total")).toBeGreaterThan(0);
  }
});
