// Detaches containers from their networks: a region from the one between regions, a datacenter from all.
import { z } from "zod";
import { defineFault } from "../fault-kind.ts";
import { place } from "../targets.ts";

const kind = z.literal("disconnect");

export const disconnect = defineFault({
  action: z.strictObject({ kind, a: place, isConnected: z.boolean() }),
  needs: ["setConnected"],
  describe: ({ a, isConnected }) => `${a} is ${isConnected ? "reconnected" : "disconnected"}`,
  inject: ({ a, isConnected }, { setConnected }) => setConnected(a, isConnected),
  undo: (action) => (action.isConnected ? null : { ...action, isConnected: true }),
});
