// The main loop of a benchmark program, in Deno or Node: reads tasks as lines from standard input, writes rates as
// lines to standard output, and exits at the end of its input.
import process from "node:process";
import { createInterface } from "node:readline";
import type { Rate } from "../closed-loop.ts";
import type { StoreTask } from "./store-task.ts";

export async function serveProgramTasks(perform: (task: StoreTask) => Promise<Rate>): Promise<never> {
  for await (const line of createInterface({ input: process.stdin })) {
    const rate = await perform(JSON.parse(line) as StoreTask);
    process.stdout.write(`${JSON.stringify(rate)}\n`);
  }
  process.exit();
}
