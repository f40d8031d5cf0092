import { findFreePorts } from "@kvorum/launchers";
import { expect, test } from "vitest";
import { claimCopyPorts } from "./copy-ports.ts";

test("copy ports: another run does not take them while no application listens, until the first has ended", async () => {
  const [first = 0] = await findFreePorts([0, 0, 0, 0], "127.0.0.1");
  await using later = new AsyncDisposableStack();
  {
    await using earlier = new AsyncDisposableStack();
    expect(await claimCopyPorts(2, { first, isExact: true }, earlier)).toEqual([first, first + 1]);
    expect(await claimCopyPorts(2, { first, isExact: false }, later)).toEqual([first + 2, first + 3]);
    await expect(claimCopyPorts(1, { first, isExact: true }, later)).rejects.toMatchObject({ code: "port_busy" });
  }
  expect(await claimCopyPorts(1, { first, isExact: true }, later)).toEqual([first]);
});
