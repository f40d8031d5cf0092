// Runs each case that the test has written to case-names.mjs, and prints its result and the virtual time that it took.
import { CASE_NAMES } from "./case-names.mjs";
import { cases } from "./cases.mjs";

const TIMEOUT_MS = 5_000;

const kv = await Deno.openKv();

export async function observe() {
  for (const name of CASE_NAMES) {
    await kv.get([name]);
    const write = kv.set([name], 1);
    const startAtMs = performance.now();
    const running = cases[name]();
    const timeout = Promise.withResolvers();
    const timer = setTimeout(timeout.resolve, TIMEOUT_MS, "timed out");
    const result = await Promise.race([running, timeout.promise]);
    console.error(`= ${name}: ${result} after ${Number((performance.now() - startAtMs).toFixed(1))}`);
    clearTimeout(timer);
    await write;
  }
}
