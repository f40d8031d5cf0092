// Test files of one worker share modules and globals, so anything a test replaced is restored, even if it failed.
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
