// Enables tracing if environment variables request it. OpenTelemetry's libraries are loaded only then.
import { KvorumError } from "@kvorum/base";
import { noTracing, type Tracing, type TracingParts } from "./tracing.ts";
import { readTracingConfig } from "./tracing-config.ts";

/** Never rejects: a platform may set these variables for all programs, and a datacenter can serve without tracing. */
export async function openTracing(parts: TracingParts): Promise<Tracing> {
  const config = readTracingConfig(process.env);
  if (config.status !== "on") {
    return config.status === "off" ? noTracing(parts.transport) : disableTracing(parts, config.reason);
  }
  try {
    const { openProvider } = await import("./provider.ts");
    const { NodeTracing } = await import("./node-tracing.ts");
    const tracing = new NodeTracing(await openProvider(config.settings, parts), parts);
    const { OTEL_EXPORTER_OTLP_PROTOCOL: protocol, OTEL_TRACES_SAMPLER: sampler } = config.settings;
    parts.logger.info({ protocol, sampler }, "tracing_on");
    return tracing;
  } catch (error) {
    return disableTracing(parts, KvorumError.from(error).message);
  }
}

function disableTracing({ logger, transport }: TracingParts, reason: string): Tracing {
  logger.warn({ reason }, "tracing_off");
  return noTracing(transport);
}
