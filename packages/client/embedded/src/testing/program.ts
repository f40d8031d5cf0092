// A child program for the tests of openKv(): `node program.ts PATH MODE`. It prints a number for each acknowledged
// commit, and never calls close().
import { openKv } from "../open-kv.ts";

/** Concurrent commits in `many` mode, so that one log entry holds several. */
const WRITERS = 8;
const COMMITS = 20;

const [path, mode] = process.argv.slice(2);
const kv = await openKv(path);
let written = 0;

if (mode === "few") {
  process.on("exit", () => void kv.set(["too late"], true));
  for (let number = 0; number < COMMITS; number++) {
    await write();
  }
} else if (mode === "one") {
  await write();
  setInterval(() => undefined, 1_000);
} else if (mode === "many") {
  await Promise.all(
    Array.from({ length: WRITERS }, async () => {
      for (;;) {
        await write();
      }
    }),
  );
}

async function write(): Promise<void> {
  const number = written++;
  await kv.set(["number", number], `value ${number}`);
  process.stdout.write(`${number}\n`);
}
