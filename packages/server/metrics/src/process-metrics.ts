// The client library's metrics of the process. Of its event-loop series, only the delay's p99 is kept, which the dashboard shows.
import { monitorEventLoopDelay } from "node:perf_hooks";
import { collectDefaultMetrics, Gauge, type Registry } from "@prometheus-io/client";

/** The longest interval of a timer, about 25 days. */
const TIMER_MS_MAX = 2 ** 31 - 1;

/** From then on, the process wakes 100 times a second to measure its event loop. */
export function registerProcess(registry: Registry): void {
  // The library cannot omit a series or stop its timer. After a long pause, that timer would record each missed interval, and so
  // block the event loop.
  collectDefaultMetrics({
    register: registry,
    eventLoopMonitoringPrecision: TIMER_MS_MAX,
    eventLoopUtilizationTimeout: TIMER_MS_MAX,
  });
  for (const { name } of registry.getMetricsAsArray()) {
    if (name.startsWith("nodejs_eventloop_")) {
      registry.removeSingleMetric(name);
    }
  }
  const delaysNs = monitorEventLoopDelay();
  delaysNs.enable();
  new Gauge({
    name: "nodejs_eventloop_lag_p99_seconds",
    help: "The 99th percentile of the event loop's delays since the last scrape.",
    registers: [registry],
    collect() {
      this.set(delaysNs.percentile(99) / 1e9);
      delaysNs.reset();
    },
  });
}
