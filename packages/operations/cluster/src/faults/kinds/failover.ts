// Makes another region the primary one.
import { KvorumError, parseRegion } from "@kvorum/base";
import { z } from "zod";
import { defineFault } from "../fault-kind.ts";
import { region } from "../targets.ts";

const kind = z.literal("failover");
const force = z.boolean().default(false).describe("the primary region is gone: begin a new epoch without it");
const primaryDown = z
  .boolean()
  .optional()
  .describe(
    "Asserts that the primary region is down, like `kvorum failover --primary-down`. It requires `force`. If the " +
      "cluster has no region lease, and earlier steps have killed or stopped all voters, it defaults to true.",
  );

export const failover = defineFault({
  action: z.strictObject({ kind, to: region, force, primaryDown }),
  step: z
    .strictObject({
      kind,
      to: z.string().describe("the region that becomes the primary one"),
      force,
      primaryDown,
    })
    .describe("Makes another region the primary."),
  resolve: (step) => ({ ...step, to: parseRegion(step.to) }),
  needs: ["failOver"],
  describe: ({ to }) => `${to} is the primary region`,
  detail: ({ force }) => (force ? "forced: the primary region is given up" : "planned"),
  inject: ({ to, force, primaryDown }, { failOver }) =>
    failOver(to, force, primaryDown).catch((error: unknown) => {
      throw !force && error instanceof KvorumError ? explainPlanned(error) : error;
    }),
  draw: (draw) => ({ kind: kind.value, to: draw.region(), force: false }),
  simulate: { durationMs: [3_000, 25_000] },
});

/** Without a leader, processes refuse at once and a simulated cluster waits for one. A report shows only the message, so the advice goes there. */
function explainPlanned(error: KvorumError): KvorumError {
  const advice = "A planned failover needs the leader: if the primary region is lost, add force: true";
  return error.code === "no_leader" || error.code === "deadline_exceeded"
    ? new KvorumError(error.code, `${error.message}. ${advice}`, { remedy: error.remedy, cause: error })
    : error;
}
