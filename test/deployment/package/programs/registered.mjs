// Run by `deno test`.
import "kvorum/register";
import { exercise } from "./exercise.mjs";

Deno.test({ name: "nothing leaks", sanitizeOps: true, sanitizeResources: true }, async () => {
  console.log(`result: ${await exercise(await Deno.openKv(Deno.args[0]))}`);
});
