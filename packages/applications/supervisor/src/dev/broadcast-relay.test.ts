import { loadTopology } from "@kvorum/cluster";
import type { LinkChange } from "@kvorum/wan";
import { expect, test } from "vitest";
import { BroadcastRelay } from "./broadcast-relay.ts";

/** Sends each message from us-east4 to the region that it names, and returns them as they arrive, up to `last`. */
async function arrivals(active: readonly LinkChange[], messages: readonly string[], last: string): Promise<string[]> {
  const relay = new BroadcastRelay({
    topology: loadTopology("/", "deploy"),
    links: async () => ({ enabled: true, active }),
  });
  const arrived: string[] = [];
  await new Promise<void>((resolve) => {
    for (const message of messages) {
      relay.send({ from: "us-east4", to: message.split(" ")[0] ?? "" }, () => {
        arrived.push(message);
        if (message === last) {
          resolve();
        }
      });
    }
  });
  return arrived;
}

test("broadcast: a link keeps its messages in order", async () => {
  const messages = Array.from({ length: 50 }, (_, i) => `asia-southeast1 ${i}`);
  expect(await arrivals([], messages, "asia-southeast1 49")).toEqual(messages);
});

test("broadcast: a partition drops messages", async () => {
  const partition = { from: "europe-west3", to: null, bothWays: true, partitioned: true };
  expect(await arrivals([partition], ["europe-west3", "asia-southeast1"], "asia-southeast1")).toEqual([
    "asia-southeast1",
  ]);
});

test("broadcast: a heal ends the delay of a message in flight", async () => {
  const links = [[{ from: "europe-west3", to: null, bothWays: true, rttMs: 60_000 }], []];
  const relay = new BroadcastRelay({
    topology: loadTopology("/", "deploy"),
    links: async () => ({ enabled: true, active: links.shift() ?? [] }),
  });
  await new Promise<void>((resolve) => relay.send({ from: "us-east4", to: "europe-west3" }, resolve));
  expect(links).toEqual([]);
});
