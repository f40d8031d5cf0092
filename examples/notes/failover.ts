// The notes application from three regions, while its leader crashes and then its primary region is lost.
import { defineScenario, type WorkloadFunction } from "kvorum/scenario";

const run: WorkloadFunction<typeof import("./db.ts")> = (_, { app }) => app.createNote("Hello");
const post = { kind: "function", name: "post", ratePerSecond: 10, run } as const;

export const scenario = defineScenario({
  name: "notes",
  application: () => import("./db.ts"),
  setup: (_, { app }) => app.seedNotes(),
  topology: "deploy",
  regionLease: "2s",
  warmup: "1s",
  duration: "40s",
  workloads: [
    { ...post, clientRegion: "us-east4" },
    { ...post, clientRegion: "europe-west3" },
    { ...post, clientRegion: "asia-southeast1" },
    {
      ...post,
      name: "list",
      clientRegion: "asia-southeast1",
      ratePerSecond: 1,
      run: (_, { app }) => app.listNotes(),
    },
  ],
  timeline: [
    { at: "5s", fault: { kind: "kill", target: "leader" }, for: "5s" },
    { at: "34s", fault: { kind: "partition", a: "us-east4" }, for: "4s" },
    { at: "35s", fault: { kind: "failover", to: "europe-west3", force: true } },
  ],
  expectations: [{ metric: "functionMs", workload: "post", region: "asia-southeast1", percentile: "p50", below: 300 }],
});
