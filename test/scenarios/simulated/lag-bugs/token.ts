// A new token is refused until it has replicated, as reported in ory/hydra#176. The script asserts nothing, and only gets a 401.
// Its last attempt is 3.5 s after the acknowledgement, which takes 37 ms to reach Ireland. KVORUM_TEST_FIXED=1 corrects it.
import { setTimeout as sleep } from "node:timers/promises";
import { defineScenario, type WorkloadFunction } from "kvorum/scenario";

const run: WorkloadFunction = async (kv, { number }) => {
  await kv.set(["token", number], "ada");
  for (const pauseMs of [0, 500, 1_000, 2_000]) {
    await sleep(pauseMs);
    if ((await kv.get(["token", number], { consistency: "eventual" })).value) {
      return new Response("ok");
    }
  }
  const isValid = process.env.KVORUM_TEST_FIXED && (await kv.get(["token", number], { consistency: "strong" })).value;
  return new Response(null, { status: isValid ? 200 : 401 });
};

export const scenario = defineScenario({
  name: "token",
  topology: "us-east-1,eu-west-1,ap-south-1",
  duration: "5s",
  workloads: [{ kind: "function", name: "introspect", clientRegion: "eu-west-1", ratePerSecond: 5, run }],
});
