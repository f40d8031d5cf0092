// Audits programs that read their own writes at eventual consistency far from the leader: through the SDK, KV Connect
// (Deno and npm) and plain gRPC. The test knows each read's result and compares the report with it.
// @module-tag full
import { readFileSync } from "node:fs";
import { openKv } from "@kvorum/sdk";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { ClientProcess } from "../../clients/kv-connect/client-process.ts";
import { upThreeRegions } from "../../support/failover.ts";
import { type UpDocument, Workplace } from "../../support/kvorum.ts";

interface Report {
  readonly reads: number;
  readonly stale: number;
  readonly readYourWrites: number;
  readonly monotonicReads: number;
  readonly waiting: readonly string[];
  readonly groups: readonly {
    readonly keyPrefix: string;
    readonly clientRegion: string;
    readonly source: string;
    readonly clientName: string;
    readonly callSite: string;
    readonly reads: number;
    readonly stale: number;
    readonly stalenessMs: { readonly count: number; readonly max: number };
    readonly readYourWrites: number;
  }[];
  readonly examples: readonly {
    readonly kind: string;
    readonly readAt: string;
    readonly missed: {
      readonly key: string;
      readonly writer: string;
      readonly writerName: string | null;
      readonly committedAt: string;
    };
  }[];
}

const workplace = new Workplace();
let cluster: UpDocument;

beforeAll(async () => {
  cluster = await upThreeRegions(workplace);
});

afterAll(async () => {
  await workplace[Symbol.asyncDispose]();
});

/** The call site of a text in this file. */
function lineOf(text: string): string {
  const lines = readFileSync(import.meta.filename, "utf8").split("\n");
  return `test/applications/processes/audit.test.ts:${lines.findIndex((line) => line.includes(text)) + 1}`;
}

/**
 * An entry reaches a region together with its acknowledgement, so without a delay a read-back is stale only by chance.
 */
async function holdReadsBack(): Promise<void> {
  await workplace.json("adversary", "on", "--bound", "60s");
  onTestFinished(async () => {
    await workplace.json("adversary", "off");
  });
}

test("audit: an SDK program that reads back its write is reported with its line, and a session read is not", async () => {
  await workplace.json("audit", "start");
  const addresses = cluster.datacenters.map(({ grpc }) => grpc);
  await using kv = await openKv(addresses, { region: "north", audit: true, auditName: "shop" });
  await holdReadsBack();
  const readCart = () => kv.get(["cart", 7], { consistency: "eventual" }); // the line that is looked for
  await readCart();
  await kv.set(["cart", 7], 1);
  expect((await readCart()).value).toBeNull();
  await kv.session().get(["cart", 7]);
  await kv.get(["cart", 7]);
  const report = await workplace.json<Report>("audit", "report");
  expect(report).toMatchObject({ reads: 2, stale: 1, readYourWrites: 1, monotonicReads: 0, waiting: [] });
  expect(report.groups).toMatchObject([
    {
      keyPrefix: '["cart"]',
      clientRegion: "north",
      source: "sdk",
      clientName: "shop",
      callSite: lineOf("the line that is looked for"),
      reads: 2,
      stale: 1,
      readYourWrites: 1,
    },
  ]);
  const [example] = report.examples;
  expect(example).toMatchObject({ kind: "read_your_writes", missed: { key: '["cart",7]', writer: kv.clientId } });
  expect(Date.parse(example?.readAt ?? "")).toBeGreaterThanOrEqual(Date.parse(example?.missed.committedAt ?? ""));
  const { exitCode, stdout } = await workplace.run("audit", "report", "--fail-on", "violations");
  expect(exitCode).toBe(1);
  expect(stdout).toContain("did not see its own write");
  expect((await workplace.run("audit", "report", "--min-age", "60000", "--fail-on", "stale")).exitCode).toBe(0);
});

test.each(["deno", "npm"] as const)(
  "audit: an unmodified program over KV Connect (%s) is checked like one of the SDK",
  async (runtime) => {
    const { url = "", eventualUrl = "" } = cluster.kvConnect.north ?? {};
    await using program = new ClientProcess(runtime, {
      url: runtime === "deno" ? eventualUrl : url,
      accessToken: cluster.accessToken,
    });
    await workplace.json("audit", "start", "--prefix-parts", "2");
    await holdReadsBack();
    const key = ["note", runtime];
    await program.ask({ do: "get", key, consistency: "eventual" });
    await program.ask({ do: "set", key, value: 1 });
    expect(await program.ask({ do: "get", key, consistency: "eventual" })).toBeNull();
    const report = await workplace.json<Report>("audit", "report");
    expect(report.groups).toMatchObject([
      {
        keyPrefix: `["note","${runtime}"]`,
        clientRegion: "north",
        source: "kv-connect",
        callSite: "",
        reads: 2,
        stale: 1,
        readYourWrites: 1,
      },
    ]);
  },
);

test("audit: a KV Connect program that writes in one region and reads in another is checked as one client, by name", async () => {
  await workplace.json("audit", "start");
  const accessToken = `${cluster.accessToken}~shop`;
  const { url = "" } = cluster.kvConnect.east ?? {};
  const { eventualUrl = "" } = cluster.kvConnect.north ?? {};
  await using till = new ClientProcess("deno", { url, accessToken });
  await using shelf = new ClientProcess("deno", { url: eventualUrl, accessToken });
  await shelf.ask({ do: "get", key: ["tea"], consistency: "eventual" });
  await workplace.json("fault", "partition", "north");
  await till.ask({ do: "set", key: ["tea"], value: 1 });
  const found = await shelf.ask({ do: "get", key: ["tea"], consistency: "eventual" });
  await workplace.json("fault", "heal");
  expect(found).toBeNull();
  const report = await workplace.json<Report>("audit", "report");
  expect(report.groups).toMatchObject([
    {
      keyPrefix: '["tea"]',
      clientRegion: "north",
      source: "kv-connect",
      clientName: "shop",
      reads: 2,
      readYourWrites: 1,
    },
  ]);
  expect(report.examples.map(({ kind, missed }) => [kind, missed.writerName])).toEqual([
    ["read_your_writes", "shop"],
    ["stale", "shop"],
  ]);
});

test("audit: --fail-on violations does not pass on the stale reads of an SDK client without auditing", async () => {
  await workplace.json("audit", "start");
  const addresses = cluster.datacenters.map(({ grpc }) => grpc);
  await using kv = await openKv(addresses, { region: "north", audit: false });
  await holdReadsBack();
  await kv.get(["ride"], { consistency: "eventual" });
  expect((await workplace.run("audit", "report", "--fail-on", "violations")).exitCode).toBe(0);
  await kv.set(["ride"], 1);
  expect((await kv.get(["ride"], { consistency: "eventual" })).value).toBeNull();
  expect(await workplace.run("audit", "report", "--fail-on", "violations")).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/1 stale read could not be checked for violations.*KVORUM_AUDIT=1/),
  });
});

test("audit: a new audit starts empty, and a stopped one counts no more reads", async () => {
  await workplace.json("audit", "start");
  const { grpc = "" } = cluster.datacenters.find(({ region }) => region === "north") ?? {};
  await using kv = await openKv(grpc, { region: "north" });
  await kv.get(["a"], { consistency: "eventual" });
  await workplace.json("audit", "stop");
  await kv.get(["a"], { consistency: "eventual" });
  const report = await workplace.json<Report>("audit", "report");
  expect(report.groups).toMatchObject([{ keyPrefix: '["a"]', source: "sdk", callSite: "", reads: 1, stale: 0 }]);
  expect((await workplace.run("audit", "report")).stdout).toContain("has been stopped: later reads are not included");
});

test("audit: start and stop exit with 1 if a datacenter does not answer", async () => {
  const { datacenter = "" } = cluster.datacenters.find(({ region }) => region === "north") ?? {};
  await workplace.json("fault", "kill", datacenter);
  for (const action of ["start", "stop"]) {
    const stdout = expect.stringContaining(`${datacenter} does not answer`);
    expect(await workplace.run("audit", action)).toMatchObject({ exitCode: 1, stdout });
  }
});
