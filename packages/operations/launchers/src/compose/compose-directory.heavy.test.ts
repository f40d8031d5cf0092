import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { mustExist } from "@kvorum/base";
import { createTestDirectory } from "@kvorum/runtime/testing";
import { topologyFrom } from "@kvorum/wan";
import { beforeEach, expect, test, vi } from "vitest";
import { findClusterModel } from "./compose-cluster.ts";
import { readComposeDirectory } from "./compose-directory.ts";
import { COMPOSE_FILE_NAME, composeFileOf } from "./compose-file.ts";
import type { ComposeModel } from "./compose-model.ts";
import type { Container } from "./engine-containers.ts";

const REGIONS = "eastus,westus2";
let shop = "";

function createCheckout(directory: string): string {
  mkdirSync(directory);
  const text = composeFileOf(topologyFrom(REGIONS), { buildContext: "./kvorum", portOffset: 0 });
  writeFileSync(join(directory, COMPOSE_FILE_NAME), text);
  return directory;
}

function stoppedIn(project: string): Container {
  return {
    name: `${project}_eastus-b_1`,
    project,
    service: "eastus-b",
    directory: shop,
    files: [COMPOSE_FILE_NAME],
    state: "exited",
    health: null,
    isDatacenter: true,
    isKvorum: true,
    expectsOwner: true,
    volumes: [],
    networks: [],
    environment: { KVORUM_TOPOLOGY: REGIONS, KVORUM_ACCESS_TOKEN: "secret" },
    ports: [],
    configuredPorts: [{ host: "127.0.0.1", published: 17_411, target: 7400 }],
  };
}

function modelIn(directory: string, containers: readonly Container[]): ComposeModel {
  return mustExist(findClusterModel(readComposeDirectory(directory, containers)), "a cluster");
}

// No Compose is installed.
beforeEach(() => {
  const root = createTestDirectory();
  shop = createCheckout(join(root, "My Shop"));
  vi.stubEnv("PATH", "");
  return () => {
    vi.unstubAllEnvs();
  };
});

test("compose directory: one container describes the cluster, also from a subdirectory", () => {
  const { project, environment, ports } = modelIn(join(shop, "src"), [stoppedIn("flag")]);
  expect([project, environment.KVORUM_ACCESS_TOKEN]).toEqual(["flag", "secret"]);
  expect([...ports.values()].flat().map(({ published }) => published)).toEqual([
    17_410, 17_411, 17_412, 17_420, 17_421,
  ]);
});

test("compose directory: the token is the container's, since only Compose could resolve the file's", () => {
  expect(modelIn(shop, [stoppedIn("myshop")]).environment.KVORUM_ACCESS_TOKEN).toBe("secret");
});

test("compose directory: a file that cannot be read blocks nothing", () => {
  writeFileSync(join(shop, COMPOSE_FILE_NAME), "\n[", { flag: "a" });
  expect(() => modelIn(shop, [])).toThrow(COMPOSE_FILE_NAME);
  expect(modelIn(shop, [stoppedIn("flag")]).project).toBe("flag");
});

test("compose directory: a checkout inside another one does not get its containers", () => {
  expect(modelIn(createCheckout(join(shop, "inner")), [stoppedIn("myshop")]).project).toBe("inner");
});

test("compose directory: of several, only the declared one is chosen", () => {
  const containers = ["one", "two"].map(stoppedIn);
  expect(() => modelIn(shop, containers)).toThrow("several Compose clusters");
  expect(modelIn(shop, [...containers, stoppedIn("myshop")]).project).toBe("myshop");
  for (const name of ["two", "not-started"]) {
    writeFileSync(join(shop, ".env"), `COMPOSE_PROJECT_NAME="${name}" # ours\r\n`);
    expect(modelIn(shop, containers).project).toBe(name);
  }
});

test("compose directory: a named project excludes the containers of the others", () => {
  const containers = ["one", "two"].map(stoppedIn);
  expect(readComposeDirectory(shop, containers).containers).toEqual(containers);
  vi.stubEnv("COMPOSE_PROJECT_NAME", "two");
  expect(readComposeDirectory(shop, containers)).toMatchObject({ projects: ["two"], containers: [{ project: "two" }] });
});

test.for([
  [`{ name: store, include: [${COMPOSE_FILE_NAME}] }`, "store"],
  [`"name": 2027\ninclude: [${COMPOSE_FILE_NAME}]\nservices: { app: { ports: !reset [] } }`, "2027"],
  [`name: store\ninclude: [${COMPOSE_FILE_NAME}]\nservices: [`, "store"],
  [`name: \${NAME}\ninclude: [${COMPOSE_FILE_NAME}]`, "myshop"],
] as const)("compose directory: without Compose, the including file %j gives the project %s", ([text, project]) => {
  writeFileSync(join(shop, "compose.yaml"), text);
  expect(readComposeDirectory(shop, []).project).toBe(project);
});

test("compose directory: an empty compose.kvorum.yaml gives a subdirectory its own cluster", () => {
  mkdirSync(join(shop, "web"));
  writeFileSync(join(shop, "web", COMPOSE_FILE_NAME), "");
  expect(readComposeDirectory(join(shop, "web"), [stoppedIn("myshop")])).toMatchObject({
    project: "web",
    containers: [],
  });
});
