// The features of the KV API, and the peer of each interface that offers them.
import type { Comparison, Feature } from "./compare.ts";
import { type FeatureTask, VALUES, type ValueName } from "./feature-task.ts";
import type { Systems } from "./systems.ts";

const TASK = { inFlight: 16, value: "100 B of text", size: 32 } as const;

function feature(name: string, task: Pick<FeatureTask, "operation"> & Partial<FeatureTask>): Feature<FeatureTask> {
  return { name, task: { ...TASK, ...task } };
}

const KV_FEATURES = [
  ...(["set", "get"] as const).flatMap((operation) =>
    (Object.keys(VALUES) as ValueName[]).map((value) => feature(`${operation} ${value}`, { operation, value })),
  ),
  feature("a row of a list of 10", { operation: "list", size: 10, pageRows: 100 }),
  // Deno's default page, and its largest.
  ...[100, 500].map((pageRows) =>
    feature(`a row of a list of 1,000, in pages of ${pageRows}`, {
      operation: "list",
      inFlight: 1,
      size: 1_000,
      pageRows,
    }),
  ),
  feature("a set of an atomic write of 10", { operation: "atomic", size: 10 }),
  feature("a set of an atomic write of 1,000", { operation: "atomic", inFlight: 2, size: 1_000 }),
  feature("check-and-set, alone", { operation: "increment", inFlight: 1 }),
  feature("check-and-set, 16 contend", { operation: "increment" }),
  feature("a write with 1 watcher", { operation: "watch", inFlight: 1, size: 1 }),
  feature("a write with 1,000 watchers", { operation: "watch", inFlight: 1, size: 1_000 }),
];

const QUEUE_FEATURES = (["100 B of text", "an object of 42 kB"] as const).map((value) => ({
  ...feature(`enqueue and handle ${value}`, { operation: "queue", value }),
  warmupWindows: 8,
}));

/** Code that runs once per batch is warmed up only by lone operations. */
const WARMUP = [
  { ...TASK, operation: "increment", inFlight: 1 },
  { ...TASK, operation: "watch", inFlight: 1, size: 1 },
] as const;

export function storeComparisons(systems: Systems): readonly Comparison<FeatureTask>[] {
  const embedded = { name: "embedded", start: (stack: AsyncDisposableStack) => systems.embedded(stack) };
  return [
    {
      interfaces: [
        { name: "SDK on Node", start: (stack) => systems.sdk(stack, { runtime: "node", voters: 3 }) },
        { name: "SDK on Deno", start: (stack) => systems.sdk(stack, { runtime: "deno", voters: 3 }) },
        { name: "gRPC from Go", start: (stack) => systems.grpc(stack) },
      ],
      peer: { name: "etcd", start: (stack) => systems.etcd(stack) },
      features: KV_FEATURES,
      warmup: WARMUP,
    },
    {
      interfaces: [{ name: "KV Connect", start: (stack) => systems.kvConnect(stack) }],
      peer: { name: "Deno's engine", start: (stack) => systems.referenceServer(stack) },
      features: KV_FEATURES,
      warmup: WARMUP,
    },
    {
      interfaces: [embedded, { name: "second process", start: (stack) => systems.secondProcess(stack) }],
      peer: { name: "Deno's store", start: (stack) => systems.denoStore(stack) },
      features: KV_FEATURES,
      warmup: WARMUP,
    },
    {
      // One voter, since BullMQ's server is not replicated.
      interfaces: [
        { name: "SDK on Node", start: (stack) => systems.sdk(stack, { runtime: "node", voters: 1 }) },
        embedded,
      ],
      peer: { name: "BullMQ", start: (stack) => systems.bullMq(stack) },
      features: QUEUE_FEATURES,
    },
    {
      interfaces: [
        {
          name: "in memory",
          start: async (stack) => systems.kv(stack, { runtime: "node", api: "kvorum", target: ":memory:" }),
        },
        {
          name: "createCluster",
          start: async (stack) => systems.kv(stack, { runtime: "node", api: "simulated", target: "deploy" }),
        },
      ],
      peer: {
        name: "Deno in memory",
        start: async (stack) => systems.kv(stack, { runtime: "deno", api: "deno", target: ":memory:" }),
      },
      features: [feature("a test of 20 sets on a new store", { operation: "test", inFlight: 1 })],
    },
  ];
}
