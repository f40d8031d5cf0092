// kvorum alone in an empty project: what it installs, and the features whose libraries it bundles or loads late.
import { once } from "node:events";
import { appendFileSync, cpSync, readdirSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { createServer as createHttp2Server } from "node:http2";
import { isBuiltin } from "node:module";
import type { AddressInfo, Server } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { credentials, makeClientConstructor, type ServiceDefinition } from "@grpc/grpc-js";
import { loadSync } from "@grpc/proto-loader";
import { service as healthService } from "grpc-health-check";
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";
import { NodeProcess } from "../../support/node-process.ts";
import { tarballOf } from "../../support/pack-kvorum.ts";
import { INSTALL_TIMEOUT_MS, InstalledProject } from "./installed-project.ts";

const PACKAGES_MAX = 45;
const INSTALLED_MIB_MAX = 68;
const BUILT = "kvorum/packages/kvorum/dist";
const REFLECTION_PROTO = join(REPOSITORY_DIRECTORY, "node_modules/@grpc/reflection/build/proto/grpc/reflection");
const KVORUM = "node_modules/.bin/kvorum";
/** Captures the package in an import, a require() or a resolve() from the built file. */
const LOADED =
  /(?:^(?:import|export) (?:.* from )?|(?:\bimport|require|(?:url|href)\)\.resolve)\()"((?:@[\w-]+\/)?\w[^"/]*)/gm;
const COMMENT_LINE = /^\s*(?:\/?\*(?!.*\*\/)|\/\/).*/gm;

let project: InstalledProject;

const installed = (...path: readonly string[]): string => join(project.directory, "node_modules", ...path);

beforeAll(async () => {
  project = await InstalledProject.create(tarballOf("kvorum"));
}, INSTALL_TIMEOUT_MS);
afterAll(() => project?.[Symbol.dispose]());
afterEach(() => vi.unstubAllEnvs());

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test("dependencies: the install stays within its limits", async () => {
  expect(project.installedPackages().length).toBeLessThanOrEqual(PACKAGES_MAX);
  expect(await project.installedMib()).toBeLessThanOrEqual(INSTALLED_MIB_MAX);
});

test("dependencies: the built files load every declared library, and no other", () => {
  const loaded = readdirSync(installed(BUILT))
    .filter((file) => /\.(?:[cm]?js|ts)$/.test(file))
    .flatMap((file) => [...readFileSync(installed(BUILT, file), "utf8").replace(COMMENT_LINE, "").matchAll(LOADED)])
    .map(([, name = ""]) => name)
    .filter((name) => !isBuiltin(name));
  const { dependencies, peerDependencies } = JSON.parse(readFileSync(installed("kvorum", "package.json"), "utf8"));
  expect(new Set([...loaded, "@types/node"])).toEqual(new Set(Object.keys({ ...dependencies, ...peerDependencies })));
});

test.each([
  ["the command", BUILT, "commander"],
  ["the node, as a dependency of a dependency", BUILT, "tdigest"],
  ["the node's protocol", BUILT, "@grpc/grpc-js"],
  ["tracing", BUILT, "@opentelemetry/sdk-trace"],
  ["the archiver, without a licence file", BUILT, "@aws-sdk/nested-clients"],
  ["the console", "kvorum/packages/tools/console/dist", "uplot"],
  ["the playground's worker", "kvorum/packages/tools/console/dist", "sorted-btree"],
])("dependencies: the tarball has the licence of a library in %s", (_, directory, library) => {
  expect(project.licenseOf(directory, library)).toMatch(/Permission is hereby granted|Apache License/);
});

test.each([BUILT, "kvorum/packages/tools/console/dist"])(
  "dependencies: %s credits the sources of its round trips",
  (directory) => {
    expect(project.licenseOf(directory, "kvorum's built-in round-trip")).toMatch(
      /Skyplane.*Microsoft.*TERMS AND CONDITIONS FOR USE.*Creative Commons Attribution 4.0 International Public License/s,
    );
  },
);

test.each([BUILT, "kvorum/packages/tools/console/dist"])(
  "dependencies: %s has the coastlines' licence",
  (directory) => {
    expect(project.licenseOf(directory, "kvorum's coastlines")).toMatch(/Michael Bostock.*Permission to use/s);
  },
);

test("dependencies: tsc accepts a new script in a project that did not install Node's types", async () => {
  await project.mustRun(KVORUM, "scenario", "new", "lag.mts");
  const tsc = join(REPOSITORY_DIRECTORY, "node_modules", ".bin", "tsc");
  const options = ["--noEmit", "--strict", "--module", "nodenext", "--target", "es2022"];
  expect(await project.run([tsc, ...options, "lag.mts"])).toEqual({ exitCode: 0, output: "" });
});

test("dependencies: a node serves health checks and reflection, whose libraries read .proto files", async () => {
  await using node = await NodeProcess.create();
  node.start({}, installed(BUILT, "kvorum-node.js"));
  await node.untilServing();
  const connect = (service: ServiceDefinition) => {
    const client = new (makeClientConstructor(service, "Client"))(node.address, credentials.createInsecure());
    onTestFinished(() => client.close());
    return client;
  };
  const [health] = await once(
    connect(healthService)
      .Watch?.({})
      .on("error", () => {}),
    "data",
  );
  expect(health.status).toMatch(/SERVING$/);
  for (const version of ["v1", "v1alpha"]) {
    const schema = loadSync(join(REFLECTION_PROTO, version, "reflection.proto"));
    const stream = connect(
      schema[`grpc.reflection.${version}.ServerReflection`] as ServiceDefinition,
    ).ServerReflectionInfo?.();
    // To its end: the stream would fail if the node stopped before it had sent the status.
    const [{ listServicesResponse }] = await stream.end({ listServices: "" }).toArray();
    expect(listServicesResponse.service).toEqual(
      expect.arrayContaining([{ name: "kvorum.v1.Kv" }, { name: "grpc.health.v1.Health" }]),
    );
  }
});

test("dependencies: cert creates certificates", async () => {
  await project.mustRun(KVORUM, "cert");
  expect(readFileSync(join(project.directory, "secrets", "ca.crt"), "utf8")).toContain("BEGIN CERTIFICATE");
});

test("dependencies: races loads TypeScript that Node alone cannot", async () => {
  cpSync(join(REPOSITORY_DIRECTORY, "examples", "notes"), join(project.directory, "notes"), { recursive: true });
  appendFileSync(join(project.directory, "notes", "races.ts"), 'import "./db";\n');
  await project.mustRun("npm", "pkg", "set", "type=module");
  expect(await project.run([KVORUM, "races", "notes/races.ts", "--runtime", "node"])).toEqual({
    exitCode: 1,
    output: expect.stringMatching(/^Race: lost-update/),
  });
});

test("dependencies: archive signs a request to S3 and parses the response", async () => {
  await using server = createServer(({ headers }, response) =>
    response.writeHead(403).end(`<Error><Code>AccessDenied</Code><Message>${headers.authorization}</Message></Error>`),
  );
  vi.stubEnv("AWS_ENDPOINT_URL_S3", await listen(server));
  vi.stubEnv("AWS_PROFILE", undefined);
  vi.stubEnv("AWS_ACCESS_KEY_ID", "test");
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", "test-secret");
  vi.stubEnv("AWS_EC2_METADATA_DISABLED", "true");
  const { output } = await project.run([KVORUM, "archive", "list", "s3://bucket/prefix"]);
  expect(output).toContain("AWS4-HMAC-SHA256 Credential=test/");
});

test.each(["http/protobuf", "http/json", "grpc"])("dependencies: a node exports traces by %s", async (protocol) => {
  await using collector = protocol === "grpc" ? createHttp2Server() : createServer();
  const exported = once(collector, "request").then(([request]) => text(request));
  vi.stubEnv("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", await listen(collector));
  vi.stubEnv("OTEL_EXPORTER_OTLP_PROTOCOL", protocol);
  vi.stubEnv("OTEL_BSP_SCHEDULE_DELAY", "10");
  await using node = await NodeProcess.create();
  node.start({}, installed(BUILT, "kvorum-node.js"));
  await node.untilServing();
  await project.mustRun("node", "client.mjs", node.address);
  expect(await exported).toContain("us-east4-a");
});
