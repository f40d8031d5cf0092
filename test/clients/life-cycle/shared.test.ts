// Generated life cycles of an embedded store that several processes and threads use at once, on Node and Deno.
// KVORUM_LIFE_CYCLE_SEEDS=1..300 chooses the seeds, and KVORUM_LIFE_CYCLE_CHECKOUT another built checkout.
//
// A known fault fails about one seed in fifty: lmdb-js aborts or hangs if a Node worker is terminated while it opens or closes LMDB.
// The trace then ends with `terminate`. The default seeds terminate no Node worker.
import { join } from "node:path";
import { afterAll, test } from "vitest";
import { Workplace } from "../../support/kvorum.ts";
import { type Host, SharedCycle } from "./shared-cycle.ts";
import { BUILT, DENO, StoreProcess, seedsOr } from "./store-process.ts";

const PROGRAM = join(import.meta.dirname, "actor-program.mjs");

const hosts: readonly Host[] = [1, 2].flatMap((number) => [
  { name: `Node ${number}`, process: new StoreProcess(process.execPath, PROGRAM, BUILT) },
  { name: `Deno ${number}`, process: new StoreProcess(DENO, "run", "-A", "--no-lock", PROGRAM, BUILT) },
]);

async function killAll(): Promise<void> {
  await Promise.all(hosts.map((host) => host.process.end("kill")));
}

afterAll(killAll);

test.for(seedsOr("1..3"))(
  "shared store: with seed %i no call fails, and each acknowledged commit is applied once",
  async (seed, { onTestFailed }) => {
    await using workplace = new Workplace();
    const cycle = new SharedCycle(seed, workplace.directory, hosts);
    onTestFailed(async () => {
      process.stderr.write(`${cycle.trace.join("\n  ")}\n`);
      await killAll();
    });
    await cycle.run();
  },
);
