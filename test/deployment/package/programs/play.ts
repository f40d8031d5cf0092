// A scenario of the project's own, in TypeScript.
import { defineScenario, type Stage } from "kvorum/scenario";

export const scenario = defineScenario({ name: "play", duration: "1s" }, async (stage: Stage) => {
  const kv = await stage.openClient("us-east4");
  await kv.set(["visits"], 1);
});
