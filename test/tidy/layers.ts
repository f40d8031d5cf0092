// Which package may import which (ARCHITECTURE.md), and the closed list of libraries of each. An arrow points to the purer
// package, never up. A new library is argued in docs/adr and added here.

export interface Layer {
  /** Packages of this repository that its sources may import, without `@kvorum/`. */
  readonly packages: readonly string[];
  /** Libraries from npm that its sources may import. */
  readonly libraries: readonly string[];
  /** Those that the build copies into a page for browsers: development dependencies, which nobody installs with kvorum. */
  readonly bundled?: readonly string[];
  /**
   * sans-io: no `node:` module, no clock, no timer, no randomness of its own, and nothing asynchronous.
   * ports: the same, but its ports may be asynchronous.
   * runtime: may use Node.
   */
  readonly kind: "sans-io" | "ports" | "runtime";
}

export const LAYERS: Readonly<Record<string, Layer>> = {
  base: { packages: [], libraries: ["crc-32", "pure-rand"], kind: "sans-io" },
  keyspace: { packages: ["base"], libraries: [], kind: "sans-io" },
  raft: { packages: ["base"], libraries: [], kind: "sans-io" },
  kv: { packages: ["base", "keyspace"], libraries: [], kind: "sans-io" },
  checker: { packages: ["base", "keyspace"], libraries: [], kind: "sans-io" },
  wan: { packages: ["base"], libraries: ["yaml", "zod"], kind: "sans-io" },
  replica: { packages: ["base", "keyspace", "raft", "kv", "wan"], libraries: [], kind: "ports" },
  runtime: { packages: [], libraries: [], kind: "runtime" },
  access: { packages: ["base", "keyspace", "kv"], libraries: [], kind: "runtime" },
  protocol: {
    packages: ["base", "keyspace", "raft", "kv", "access", "wan", "runtime"],
    libraries: ["@grpc/grpc-js", "@grpc/proto-loader"],
    kind: "runtime",
  },
  storage: {
    packages: ["base", "keyspace", "raft", "kv", "replica", "runtime"],
    libraries: ["lmdb", "sorted-btree"],
    kind: "runtime",
  },
  transport: {
    packages: ["base", "keyspace", "raft", "kv", "access", "wan", "replica", "protocol", "runtime"],
    libraries: ["@grpc/grpc-js", "@grpc/reflection", "grpc-health-check"],
    kind: "runtime",
  },
  figures: {
    packages: ["base", "keyspace", "kv", "replica", "protocol"],
    libraries: ["hdr-histogram-js"],
    kind: "runtime",
  },
  profile: { packages: ["base", "keyspace", "figures"], libraries: [], kind: "runtime" },
  "kv-connect": {
    packages: ["base", "keyspace", "kv", "access"],
    libraries: ["protobufjs"],
    kind: "runtime",
  },
  node: {
    packages: [
      "base",
      "keyspace",
      "raft",
      "kv",
      "access",
      "wan",
      "replica",
      "protocol",
      "figures",
      "storage",
      "kv-connect",
      "transport",
    ],
    libraries: [
      "@opentelemetry/api",
      "@opentelemetry/exporter-trace-otlp-grpc",
      "@opentelemetry/exporter-trace-otlp-http",
      "@opentelemetry/exporter-trace-otlp-proto",
      "@opentelemetry/resources",
      "@opentelemetry/sdk-trace",
      "pino",
      "prom-client",
      "zod",
    ],
    kind: "runtime",
  },
  sdk: {
    packages: ["base", "keyspace", "kv", "protocol", "runtime"],
    libraries: ["@opentelemetry/api"],
    kind: "runtime",
  },
  hook: { packages: ["sdk"], libraries: [], kind: "runtime" },
  "typed-json": { packages: ["base", "keyspace", "sdk"], libraries: [], kind: "runtime" },
  cluster: {
    packages: [
      "base",
      "keyspace",
      "raft",
      "kv",
      "wan",
      "replica",
      "protocol",
      "storage",
      "transport",
      "figures",
      "sdk",
      "runtime",
    ],
    libraries: ["zod"],
    kind: "runtime",
  },
  embedded: {
    packages: [
      "base",
      "keyspace",
      "kv",
      "raft",
      "wan",
      "replica",
      "storage",
      "transport",
      "sdk",
      "cluster",
      "runtime",
      "hook",
    ],
    libraries: [],
    kind: "runtime",
  },
  drawing: {
    packages: ["wan"],
    libraries: ["d3-geo", "htm", "preact"],
    kind: "sans-io",
  },
  scenario: {
    packages: [
      "base",
      "keyspace",
      "kv",
      "checker",
      "wan",
      "replica",
      "protocol",
      "figures",
      "sdk",
      "cluster",
      "drawing",
    ],
    libraries: ["cli-table3", "preact", "preact-render-to-string", "zod"],
    kind: "runtime",
  },
  console: {
    packages: ["base", "keyspace", "wan", "protocol", "figures", "sdk", "cluster", "drawing", "scenario"],
    libraries: ["@hono/node-server", "hono", "zod"],
    bundled: ["@preact/signals", "d3-geo", "preact", "uplot"],
    kind: "runtime",
  },
  bench: {
    packages: ["base", "wan", "protocol", "figures", "sdk", "cluster", "embedded", "drawing"],
    libraries: ["@grpc/grpc-js", "hdr-histogram-js", "lmdb", "preact-render-to-string"],
    kind: "runtime",
  },
  simulator: {
    packages: [
      "base",
      "keyspace",
      "raft",
      "kv",
      "wan",
      "replica",
      "figures",
      "storage",
      "transport",
      "checker",
      "cluster",
      "sdk",
      "scenario",
    ],
    libraries: ["zod"],
    kind: "runtime",
  },
  cli: {
    packages: [
      "base",
      "keyspace",
      "raft",
      "kv",
      "access",
      "checker",
      "wan",
      "replica",
      "protocol",
      "figures",
      "storage",
      "node",
      "sdk",
      "cluster",
      "embedded",
      "scenario",
      "typed-json",
      "console",
      "bench",
      "simulator",
      "kvorum",
    ],
    libraries: ["@bomb.sh/tab", "@peculiar/x509", "cli-table3", "commander", "reflect-metadata", "zod"],
    kind: "runtime",
  },
  testcontainers: {
    packages: ["base", "wan", "protocol", "sdk", "cluster"],
    libraries: ["testcontainers"],
    kind: "runtime",
  },
  kvorum: {
    packages: ["base", "wan", "sdk", "embedded", "scenario", "testcontainers", "hook"],
    libraries: [],
    kind: "runtime",
  },
};

/**
 * Rooms of a package: the folders below its `src`, from top to bottom. One imports only those below it, and files beside the rooms
 * that need none of them. Those that hold the package together may import all.
 */
export const ROOMS: Readonly<Record<string, readonly string[]>> = {
  replica: [
    "turn",
    "shipping",
    "operator",
    "apply",
    "failover",
    "roles",
    "pulling",
    "requests",
    "staleness",
    "cluster",
    "log",
    "ports",
  ],
  kv: ["apply", "state", "codec", "validation", "operations"],
  storage: ["folder", "memory", "log-file", "lmdb", "disk"],
  transport: ["grpc", "emulated-wan", "memory", "peer-codec", "virtual-time"],
  scenario: [
    "fidelity",
    "run",
    "story",
    "figures",
    "probe",
    "seeds",
    "timeline",
    "schema",
    "expectation",
    "workload",
    "recording",
    "report",
  ],
  cli: [
    "commands",
    "shell",
    "scenario",
    "simulation",
    "audit",
    "backup",
    "security",
    "data",
    "doctor",
    "status",
    "console",
    "report",
    "branch",
    "frame",
    "advice",
    "input",
    "output",
  ],
  cluster: ["emulated", "processes", "containers", "hosts", "failover", "live", "steps", "faults", "files"],
  console: ["page", "playground", "server", "director", "news"],
  simulator: ["shrink", "run", "checkers", "workloads", "faults", "world", "trace"],
};

/** What tests and test helpers of any package may import on top of its layer. */
export const TEST_LIBRARIES: readonly string[] = [
  "@deno/kv",
  "@fast-check/vitest",
  "@grpc/grpc-js",
  "@grpc/proto-loader",
  "fast-check",
  "fdb-tuple",
  "preact-render-to-string",
  "vitest",
];
