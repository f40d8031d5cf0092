// Test files of one worker share its modules and globals: what a test replaced is put back, where it failed too.
import { afterAll, afterEach, vi } from "vitest";

// The hook defines it, and @deno/kv then takes Node for Deno.
afterAll(() => {
  Reflect.deleteProperty(globalThis, "Deno");
});

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});
