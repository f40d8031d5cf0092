import { loadTopology } from "@kvorum/cluster";
import { expect, test } from "vitest";
import { PORT_OFFSETS } from "./compose-addresses.ts";
import { hostPortsOf } from "./compose-file.ts";

const LINUX_EPHEMERAL_PORT_MIN = 32_768;

test("advised port offsets: no two share a port, and none reaches the ephemeral ports", () => {
  const ports = [0, ...PORT_OFFSETS].flatMap((offset) => hostPortsOf(loadTopology("/", "deploy"), offset));
  expect(new Set(ports).size).toBe(ports.length);
  expect(Math.max(...ports)).toBeLessThan(LINUX_EPHEMERAL_PORT_MIN);
});
