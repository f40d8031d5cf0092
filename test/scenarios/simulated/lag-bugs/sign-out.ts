// A session is revoked in Virginia, and checked in Mumbai with an eventual read, as reported in zpg6/better-auth-cloudflare#61.
// It is accepted if Mumbai has the sign-in, 4.5 s earlier, but not the sign-out, 1.5 s earlier. KVORUM_TEST_FIXED=1 corrects it.
import { strict as assert } from "node:assert";
import { setTimeout as sleep } from "node:timers/promises";
import { defineScenario } from "kvorum/scenario";

const consistency = process.env.KVORUM_TEST_FIXED ? "strong" : "eventual";

export const scenario = defineScenario(
  { name: "sign-out", topology: "us-east-1,eu-west-1,ap-south-1", duration: "5s" },
  async ({ openClient }) => {
    const virginia = await openClient("us-east-1");
    const mumbai = await openClient("ap-south-1");
    await virginia.set(["session"], "ada");
    await sleep(3_000);
    await virginia.delete(["session"]);
    await sleep(1_500);
    const session = await mumbai.get(["session"], { consistency });
    assert.ok(session.value === null, "a revoked session was accepted");
  },
);
