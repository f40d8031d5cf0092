// The main loop of a benchmark program, in Deno or Node: one line of JSON per task on standard input, and one per answer on
// standard output. Exits at the end of its input.
import process from "node:process";
import { createInterface } from "node:readline";

export async function serveTasks<Task>(perform: (task: Task) => Promise<unknown>): Promise<never> {
  for await (const line of createInterface({ input: process.stdin })) {
    const answer = await perform(JSON.parse(line)).catch(({ code, message }: NodeJS.ErrnoException) => ({
      error: { code, message },
    }));
    process.stdout.write(`${JSON.stringify(answer)}\n`);
  }
  process.exit();
}
