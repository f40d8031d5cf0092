// Sets up OpenTelemetry's SDK manually: no library instrumentation, no globals, and no detectors that use the network.
import { defaultResource, detectResources, envDetector, resourceFromAttributes } from "@opentelemetry/resources";
import {
  AlwaysOffSampler,
  AlwaysOnSampler,
  BatchSpanProcessor,
  ParentBasedSampler,
  type Sampler,
  type SpanExporter,
  TraceIdRatioBasedSampler,
  TracerProvider,
} from "@opentelemetry/sdk-trace";
import type { Logger } from "pino";
import { VERSION } from "../version.ts";
import type { TracingParts } from "./tracing.ts";
import type { TracingSettings } from "./tracing-config.ts";

/** Minimum interval between warnings about lost spans. */
const EXPORT_LOG_INTERVAL_MS = 60_000;
const EXPORTERS = {
  "http/protobuf": () => import("@opentelemetry/exporter-trace-otlp-proto"),
  "http/json": () => import("@opentelemetry/exporter-trace-otlp-http"),
  grpc: () => import("@opentelemetry/exporter-trace-otlp-grpc"),
};

export async function openProvider(
  settings: TracingSettings,
  { identity, logger }: TracingParts,
): Promise<TracerProvider> {
  const { OTLPTraceExporter } = await EXPORTERS[settings.OTEL_EXPORTER_OTLP_PROTOCOL]();
  const own = resourceFromAttributes({
    "service.name": "kvorum",
    "service.version": VERSION,
    "service.instance.id": identity.datacenter,
    "kvorum.cluster": identity.cluster,
    "kvorum.region": identity.region,
  });
  const batches = new BatchSpanProcessor({
    exporter: loggingFailures(new OTLPTraceExporter(), logger),
    scheduledDelayMillis: settings.OTEL_BSP_SCHEDULE_DELAY,
    exportTimeoutMillis: settings.OTEL_BSP_EXPORT_TIMEOUT,
    maxQueueSize: settings.OTEL_BSP_MAX_QUEUE_SIZE,
    maxExportBatchSize: settings.OTEL_BSP_MAX_EXPORT_BATCH_SIZE,
  });
  return new TracerProvider({
    resource: defaultResource()
      .merge(own)
      .merge(detectResources({ detectors: [envDetector] })),
    sampler: samplerOf(settings.OTEL_TRACES_SAMPLER, settings.OTEL_TRACES_SAMPLER_ARG),
    spanProcessors: [batches],
  });
}

function samplerOf(name: string, share: number): Sampler {
  const [, root] = name.split("parentbased_");
  if (root !== undefined) {
    return new ParentBasedSampler({ root: samplerOf(root, share) });
  }
  if (name === "traceidratio") {
    return new TraceIdRatioBasedSampler(share);
  }
  return name === "always_on" ? new AlwaysOnSampler() : new AlwaysOffSampler();
}

function loggingFailures(exporter: SpanExporter, logger: Logger): SpanExporter {
  let loggedAtMs = Number.NEGATIVE_INFINITY;
  return {
    export: (spans, onResult) =>
      exporter.export(spans, (result) => {
        if (result.error !== undefined && performance.now() - loggedAtMs >= EXPORT_LOG_INTERVAL_MS) {
          loggedAtMs = performance.now();
          logger.warn({ reason: result.error.message || result.error.name }, "trace_export_failed");
        }
        onResult(result);
      }),
    shutdown: () => exporter.shutdown(),
  };
}
