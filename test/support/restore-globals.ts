// Test files of one worker share modules and globals, so anything a test replaced is restored, even if it failed.
import { afterAll, afterEach, vi } from "vitest";

// The hook defines it, and @deno/kv then takes Node for Deno.
afterAll(() => {
  Reflect.deleteProperty(globalThis, "Deno");
});

afterEach(() => {
  // First, since the restoration of a spy on a fake timer puts that fake back.
  vi.restoreAllMocks();
  vi.useRealTimers();
  vi.unstubAllEnvs();
});
