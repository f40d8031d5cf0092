// A claim's guard process: `guard-process.ts CLAIM`. It waits for its standard input to close, which means that its
// parent has exited, and removes the parent's leftovers. The removal code is loaded only then.
import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";

/** Time for a container that was requested just before the exit to be listed. */
const LATE_MS = 2_000;

const [claim = ""] = process.argv.slice(2);
const ended = once(process.stdin, "close");
process.stdin.on("error", () => undefined).resume();
await ended;
const { removeClaimed } = await import("./removal.ts");
await removeClaimed(claim);
await delay(LATE_MS);
await removeClaimed(claim);
