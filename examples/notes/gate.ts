// failover.ts as a CI gate. It fails, since its forced failover loses acknowledged writes.
import { defineScenario } from "kvorum/scenario";
import { scenario as failover } from "./failover.ts";

export const scenario = defineScenario({
  ...failover.input,
  expectations: [
    { metric: "durability.lost", equals: 0 },
    { metric: "operations.failedPercent", below: 1 },
  ],
});
