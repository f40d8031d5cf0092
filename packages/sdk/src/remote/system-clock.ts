// The production clock. It bypasses the globals, so the client keeps working while a test runner fakes timers.
import { performance } from "node:perf_hooks";
import { clearTimeout, setImmediate, setTimeout } from "node:timers";
import { type ClientClock, createClientClock } from "./client-clock.ts";

export const SYSTEM_CLOCK: ClientClock = createClientClock({ setTimeout, clearTimeout, setImmediate, performance });
