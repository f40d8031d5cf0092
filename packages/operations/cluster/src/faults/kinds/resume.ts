// Resumes paused processes.
import { z } from "zod";
import { defineFault } from "../fault-kind.ts";
import { datacenters, subjectText } from "../targets.ts";

const kind = z.literal("resume");

export const resume = defineFault({
  action: z.strictObject({ kind, datacenters }),
  needs: ["resume"],
  describe: ({ datacenters }) => `${subjectText(datacenters)} resumed`,
  inject: ({ datacenters }, controls) => controls.resume(datacenters),
});
