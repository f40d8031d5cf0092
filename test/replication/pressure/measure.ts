// `node test/replication/pressure/measure.ts [flood …]`: the measurements of docs/internals/stress-tests.md, one line per flood.
import { FLOODS } from "./floods.ts";
import { runFlood } from "./run-flood.ts";

const wanted = process.argv.slice(2);
for (const [name, flood] of Object.entries(FLOODS)) {
  if (wanted.length === 0 || wanted.includes(name)) {
    process.stdout.write(`${name} ${JSON.stringify(await runFlood(flood))}\n`);
  }
}
