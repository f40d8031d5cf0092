// The production clock. It keeps running while a test runner fakes timers.
import { realTime } from "@kvorum/runtime";
import { type ClientClock, createClientClock } from "./client-clock.ts";

export const SYSTEM_CLOCK: ClientClock = createClientClock({ ...realTime, performance: { now: realTime.nowMs } });
