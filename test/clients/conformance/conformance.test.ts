// Runs the suite on every backend: each case returns its expected result or an allowed difference.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type UpDocument, Workplace } from "../../support/kvorum.ts";
import { DIFFERENCE_GROUPS, DIFFERENCES } from "./all-differences.ts";
import { BACKENDS, type Backend, canRun } from "./backends.ts";
import { CASES } from "./cases/all-cases.ts";
import { type ConnectTarget, runInDeno, runProbes, runWithNpmClient } from "./client-processes.ts";
import { compare } from "./compare.ts";
import type { Observation } from "./run-cases.ts";
import { runAsEmbeddedClient, runOnCluster, runOnEmbeddedStore } from "./sdk-backends.ts";

interface LiveCluster extends ConnectTarget {
  /** The gRPC address of one datacenter. */
  readonly address: string;
}

const workplace = new Workplace();
let started: Promise<LiveCluster> | undefined;

/** The cluster starts while the local backends run; tests that need it see any startup failure. */
beforeAll(() => {
  liveCluster().catch(() => undefined);
});

afterAll(async () => {
  await workplace[Symbol.asyncDispose]();
});

function liveCluster(): Promise<LiveCluster> {
  started ??= startCluster();
  return started;
}

async function startCluster(): Promise<LiveCluster> {
  const { accessToken, datacenters, kvConnect } = await workplace.json<UpDocument>(
    "up",
    "--topology",
    "local",
    "--no-wan",
    "--detach",
  );
  const [first] = datacenters;
  return { address: first?.grpc ?? "", url: kvConnect[first?.region ?? ""]?.url ?? "", accessToken: accessToken ?? "" };
}

type Run = () => Promise<readonly Observation[]>;

/** These mostly wait for the cluster, so they run concurrently, each in its own databases. */
const runsOnCluster = {
  cluster: startedOnce(async () => runOnCluster((await liveCluster()).address)),
  "hook-cluster": startedOnce(async () => runInDeno("hook-cluster", await liveCluster())),
  "connect-npm": startedOnce(async () => runWithNpmClient("connect-npm", await liveCluster())),
  "connect-deno": startedOnce(async () => runInDeno("connect-deno", await liveCluster())),
};

const RUNS: Readonly<Record<Backend, Run>> = {
  deno: () => runInDeno("deno"),
  reference: () => runWithNpmClient("reference"),
  embedded: runOnEmbeddedStore,
  cluster: () => {
    for (const run of Object.values(runsOnCluster)) {
      run().catch(() => undefined); // the test that awaits it reports the failure
    }
    return runsOnCluster.cluster();
  },
  hook: () => runInDeno("hook"),
  "hook-cluster": runsOnCluster["hook-cluster"],
  "connect-npm": runsOnCluster["connect-npm"],
  "connect-deno": runsOnCluster["connect-deno"],
};

function startedOnce(run: Run): Run {
  let observations: Promise<readonly Observation[]> | undefined;
  return () => {
    observations ??= run();
    return observations;
  };
}

test.each(BACKENDS)("conformance: %s passes the suite", async (backend) => {
  const { cases, differences, findings } = compare(backend, await RUNS[backend]());
  console.log(`conformance: ${backend}: ${cases} cases, ${differences} of them with a difference that is allowed`);
  expect(findings).toEqual([]);
  expect(cases).toBe(CASES.filter((stated) => canRun(backend, stated)).length);
});

test("conformance: a client of an embedded store passes the suite", async () => {
  const { cases, findings } = compare("embedded", await runAsEmbeddedClient(join(workplace.directory, "shared")));
  expect([findings, cases]).toEqual([[], CASES.length]);
});

test("conformance: behind the hook, unusual calls return, throw and reject as on Deno's own store", async () => {
  const [own, hooked] = await Promise.all([
    runProbes("deno", workplace.directory),
    runProbes("hook", workplace.directory),
  ]);
  expect(own.length).toBeGreaterThan(500);
  expect(hooked).toEqual(own);
});

test("conformance: case names are unique, and differences refer to existing cases", () => {
  const names = new Set(CASES.map(({ name }) => name));
  expect(names.size).toBe(CASES.length);
  expect(DIFFERENCES.map((row) => row.case).filter((name) => !names.has(name))).toEqual([]);
});

test("docs: docs/reference/conformance.md gives every reason for a difference", () => {
  const page = readFileSync(join(import.meta.dirname, "../../../docs/reference/conformance.md"), "utf8");
  const text = page.replaceAll(/\s+/g, " ");
  expect(DIFFERENCE_GROUPS.map(({ reason }) => reason).filter((reason) => !text.includes(reason))).toEqual([]);
});
