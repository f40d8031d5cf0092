// Reads a new value at every consistency level. Without top-level await, so that it can be bundled as CommonJS.
import { openKv } from "@kvorum/sdk";
import { exercise } from "./exercise.mjs";

async function main(target, options = "{}") {
  const kv = await openKv(target, JSON.parse(options));
  const key = ["levels", Math.random()];
  await kv.set(key, "found");
  for (const consistency of ["strong", "session", { level: "bounded", maxStalenessMs: 5_000 }, "eventual"]) {
    console.log(consistency.level ?? consistency, (await kv.get(key, { consistency })).value);
  }
  console.log(await exercise(kv));
}

main(...process.argv.slice(2)).catch((error) => {
  console.log(`${error.code ?? error.name}: ${error.message}`);
  process.exitCode = 1;
});
