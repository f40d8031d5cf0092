// The notes application from three regions, while its leader crashes and then its primary region is lost.
import { defineScenario } from "kvorum/scenario";
import { createNote, getNote, listNotes, seedNotes } from "./db.ts";

const regions = ["us-east4", "europe-west3", "asia-southeast1"];

async function post(): Promise<void> {
  await getNote(await createNote("Hello"));
}

export const scenario = defineScenario(
  {
    name: "notes",
    topology: "deploy",
    regionLease: "2s",
    warmup: "1s",
    duration: "30s",
    workloads: regions.flatMap((clientRegion) => [
      { kind: "function", name: "post", clientRegion, ratePerSecond: 10, run: post },
      { kind: "function", name: "list", clientRegion, ratePerSecond: 1, run: listNotes },
    ]),
    timeline: [
      { at: "5s", fault: { kind: "kill", target: "leader" }, for: "5s" },
      { at: "22s", fault: { kind: "partition", a: "us-east4" }, for: "4s" },
      { at: "23s", fault: { kind: "failover", to: "europe-west3", force: true } },
    ],
    expectations: [
      { metric: "functionMs", workload: "post", region: "asia-southeast1", percentile: "p50", below: 300 },
    ],
  },
  seedNotes,
);
