import { Registry } from "@prometheus-io/client";
import { pino } from "pino";
import { expect, test } from "vitest";
import { OPERATION_LOG_INTERVAL_MS, SLOW_OPERATION_MS } from "./limits.ts";
import { OperationMetrics } from "./operation-metrics.ts";
import { OperationWatch } from "./operation-watch.ts";

const DROP = { kind: "drop_database", database: "private", timeoutMs: 1 } as const;
const FAILED = { kind: "failed", code: "no_leader", message: "private", leader: null } as const;

function open() {
  const [registry, lines, clock] = [new Registry(), [] as unknown[], { nowMs: 0 }];
  const logger = pino({}, { write: (line) => lines.push(JSON.parse(line)) });
  const watch = new OperationWatch({ metrics: new OperationMetrics(registry), logger, nowMs: () => clock.nowMs });
  return { watch, registry, lines, clock };
}

test("operations: durations are in seconds, and bucket bounds are inclusive", async () => {
  const { watch, registry } = open();
  watch.answered(DROP, FAILED, 250);
  watch.answered(DROP, FAILED, 60_000);
  const scrape = (await registry.metrics()).replaceAll('operation="drop_database"', "…");
  for (const line of [
    '{…,le="0.15"} 0',
    '{…,le="0.25"} 1',
    '{…,le="+Inf"} 2',
    "_sum{…} 60.25",
    '{…,outcome="no_leader"} 2',
  ]) {
    expect(scrape).toContain(`${line}\n`);
  }
});

test("operations: many failures are logged as one line, without hiding a traced one", () => {
  const { watch, lines, clock } = open();
  watch.answered(DROP, FAILED, 1);
  watch.answered(DROP, FAILED, 1);
  watch.answered({ ...DROP, trace: { traceId: "ab", spanId: "cd", traceFlags: 1 } }, FAILED, 1);
  clock.nowMs += OPERATION_LOG_INTERVAL_MS;
  watch.answered(DROP, FAILED, 1);
  expect(lines).toMatchObject([{ operations: 1 }, { trace_id: "ab", span_id: "cd" }, { operations: 2 }]);
  expect(JSON.stringify(lines)).not.toContain("private");
});

test("operations: a slow operation is logged, but a long-waiting watch is not", () => {
  const { watch, lines } = open();
  const waiting = { kind: "watch", keys: [], seen: null, consistency: { level: "eventual" }, timeoutMs: 1 } as const;
  for (const operation of [waiting, DROP]) {
    watch.answered(operation, { kind: "database_dropped" }, SLOW_OPERATION_MS);
  }
  expect(lines).toMatchObject([{ msg: "operation_slow", operation: "drop_database" }]);
});
