// The connection limits of a node's two ports, and their metrics.
import { readFileSync } from "node:fs";
import { ConnectionLimit } from "@kvorum/transport";
import { Counter, Gauge, type Registry } from "@prometheus-io/client";
import { CONNECTIONS_MAX_DEFAULT, CONNECTIONS_MAX_MIN, FILE_DESCRIPTORS_RESERVED } from "./limits.ts";

export type ConnectionLimits = Readonly<Record<"grpc" | "http", ConnectionLimit>>;

/** @param configured per port; undefined: the default, or less if the process may not open that many files */
export function createConnectionLimits(configured: number | undefined, registry: Registry): ConnectionLimits {
  const affordable = Math.floor((readOpenFilesMax() - FILE_DESCRIPTORS_RESERVED) / 2);
  const max = configured ?? Math.max(CONNECTIONS_MAX_MIN, Math.min(CONNECTIONS_MAX_DEFAULT, affordable));
  const limits = { grpc: new ConnectionLimit(max), http: new ConnectionLimit(max) };
  const common = { labelNames: ["port"], registers: [registry] };
  new Gauge({
    ...common,
    name: "kvorum_connections",
    help: "Open incoming connections.",
    collect() {
      for (const [port, { size }] of Object.entries(limits)) {
        this.set({ port }, size);
      }
    },
  });
  new Counter({
    ...common,
    name: "kvorum_connections_evicted_total",
    help: "Connections closed because their port was at its limit.",
    collect() {
      this.reset();
      for (const [port, { evictions }] of Object.entries(limits)) {
        this.inc({ port }, evictions);
      }
    },
  });
  return limits;
}

/** Infinity if unknown: only Linux has this file. */
function readOpenFilesMax(): number {
  try {
    return Number(
      /^Max open files\s+(\d+)/m.exec(readFileSync("/proc/self/limits", "utf8"))?.[1] ?? Number.POSITIVE_INFINITY,
    );
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}
