// The OpenTelemetry variables that its libraries do not read. The exporters read the other OTEL_EXPORTER_OTLP_…
// variables.
import { z } from "zod";

export type Environment = Readonly<Record<string, string | undefined>>;
export type TracingSettings = z.infer<ReturnType<typeof createSchema>>;

export type TracingConfig =
  | { readonly status: "off" }
  | { readonly status: "unfit"; readonly reason: string }
  | { readonly status: "on"; readonly settings: TracingSettings };

/** Tracing is off unless an endpoint or an exporter is set. Empty variables count as unset, and case is ignored. */
export function readTracingConfig(environment: Environment): TracingConfig {
  const given = Object.fromEntries(
    Object.entries(environment).map(([name, value]) => [name, value?.trim().toLowerCase() || undefined]),
  );
  const endpoint = given.OTEL_EXPORTER_OTLP_TRACES_ENDPOINT ?? given.OTEL_EXPORTER_OTLP_ENDPOINT;
  const exporter = given.OTEL_TRACES_EXPORTER ?? (endpoint === undefined ? "none" : "otlp");
  if (given.OTEL_SDK_DISABLED === "true" || exporter === "none") {
    return { status: "off" };
  }
  const protocol = given.OTEL_EXPORTER_OTLP_TRACES_PROTOCOL ?? given.OTEL_EXPORTER_OTLP_PROTOCOL;
  // The library would send to its default address instead.
  if (endpoint !== undefined && protocol !== "grpc" && !(/^https?:\/\//.test(endpoint) && URL.canParse(endpoint))) {
    return { status: "unfit", reason: "OTEL_EXPORTER_OTLP_ENDPOINT: expected an http:// or https:// URL" };
  }
  const parsed = createSchema().safeParse({ ...given, OTEL_EXPORTER_OTLP_PROTOCOL: protocol });
  return parsed.success
    ? { status: "on", settings: parsed.data }
    : {
        status: "unfit",
        reason: parsed.error.issues.map(({ path, message }) => `${path.join()}: ${message}`).join("; "),
      };
}

/** The defaults are OpenTelemetry's. */
function createSchema() {
  const count = z.coerce.number().int().positive();
  const samplers = ["always_on", "always_off", "traceidratio"];
  return z.object({
    OTEL_TRACES_EXPORTER: z.literal("otlp").optional(),
    OTEL_EXPORTER_OTLP_PROTOCOL: z.enum(["http/protobuf", "http/json", "grpc"]).default("http/protobuf"),
    OTEL_TRACES_SAMPLER: z
      .enum(samplers.flatMap((name) => [name, `parentbased_${name}`]))
      .default("parentbased_always_on"),
    OTEL_TRACES_SAMPLER_ARG: z.coerce.number().min(0).max(1).default(1),
    OTEL_BSP_SCHEDULE_DELAY: z.coerce.number().int().min(0).default(5_000),
    OTEL_BSP_EXPORT_TIMEOUT: count.default(30_000),
    OTEL_BSP_MAX_QUEUE_SIZE: count.default(2_048),
    OTEL_BSP_MAX_EXPORT_BATCH_SIZE: count.default(512),
  });
}
