import { expect, test } from "vitest";
import { readTracingConfig } from "./tracing-config.ts";

const ON = { OTEL_EXPORTER_OTLP_ENDPOINT: "http://collector.invalid" };

test.each([
  [{}, "off"],
  [{ OTEL_SERVICE_NAME: "kv", OTEL_EXPORTER_OTLP_ENDPOINT: "" }, "off"],
  [{ ...ON, OTEL_SDK_DISABLED: "TRUE" }, "off"],
  [{ ...ON, OTEL_TRACES_EXPORTER: "none" }, "off"],
  [ON, "on"],
  [{ OTEL_TRACES_EXPORTER: "otlp" }, "on"],
  [{ OTEL_EXPORTER_OTLP_ENDPOINT: "collector:4317", OTEL_EXPORTER_OTLP_TRACES_PROTOCOL: "grpc" }, "on"],
  [{ OTEL_EXPORTER_OTLP_ENDPOINT: "collector:4318" }, "unfit"],
  [{ OTEL_TRACES_EXPORTER: "zipkin" }, "unfit"],
  [{ ...ON, OTEL_TRACES_SAMPLER_ARG: "1%" }, "unfit"],
])("tracing: with %j it is %s", (environment, status) => {
  expect(readTracingConfig(environment).status).toBe(status);
});
