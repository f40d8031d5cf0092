// Runs the application's cases in a scenario.
import { defineScenario } from "kvorum/scenario";

export const scenario = defineScenario({
  name: "workers",
  topology: "local",
  duration: "1s",
  application: () => import("./app.mjs"),
  workloads: [
    {
      kind: "function",
      name: "all",
      clientRegion: "local",
      ratePerSecond: 1,
      arrivals: "fixed",
      run: (_, { app }) => app.observe(),
    },
  ],
});
