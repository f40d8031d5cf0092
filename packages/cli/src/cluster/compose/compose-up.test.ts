// The command's decisions, on real files and a fake engine. test/deployment/docker runs it on containers.
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { KvorumError } from "@kvorum/base";
import { COMPOSE_FILE_NAME, type ComposeStart, findPrintedFile } from "@kvorum/launchers";
import { createTestDirectory } from "@kvorum/runtime/testing";
import { replicationDelayMsOf, topologyFrom } from "@kvorum/wan";
import { expect, test, vi } from "vitest";
import { COMPOSE_START } from "../../limits.ts";
import { createTestContext } from "../../testing/test-context.ts";
import type { ComposeIo } from "./compose-io.ts";
import { type ComposeUpOptions, composeUp } from "./compose-up.ts";

const CONSOLE_URL = "http://127.0.0.1:7409/?token=t";
const NODES = [{ datacenter: "dc-a" }, { datacenter: "dc-b" }, { datacenter: "dc-c" }];
const TWO = `{ name: two, primaryRegion: eastus,
  regions: [{ region: eastus, datacenters: [a] }, { region: westus2, datacenters: [b] }] }`;

/** The directory of the Compose project `shop`. */
class Shop {
  readonly directory = createTestDirectory();
  readonly path = join(this.directory, COMPOSE_FILE_NAME);
  /** What the engine has. */
  readonly engine = { containers: [] as object[], clusters: [] as object[], uncertainVolumes: [] as string[] };
  nowMs = 1_000_000;
  readonly io = {
    clock: {
      nowMs: () => this.nowMs,
      sleepUntil: async (atMs: number) => {
        // Fails a wait without an end, which would block the test's own timeout.
        expect(atMs).toSatisfy((it: number) => this.nowMs < it && it < 2_000_000);
        this.nowMs = atMs;
      },
    },
    requireEngine: vi.fn(),
    readComposeDirectory: () => ({ path: this.directory, file: this.path, program: "docker compose", project: "shop" }),
    readDirectoryClusters: (directory: object) => ({ ...directory, ...this.engine }),
    requireOwnProject: vi.fn(),
    requireFreePorts: vi.fn(),
    startWithSteps: vi.fn(),
    claimCluster: vi.fn(),
    readComposeCluster: () => ({ datacenters: NODES }),
    awaitRegions: vi.fn().mockResolvedValue(NODES),
    locateNodes: vi.fn(),
    readConsoleState: vi.fn().mockResolvedValue({ kind: "serving", url: CONSOLE_URL }),
    describeReadyCluster: vi.fn(async ({ consoleUrl }) => ({ document: { console: consoleUrl }, text: "ready\n" })),
  };

  /** Empty if there is no file. */
  get text(): string {
    return existsSync(this.path) ? readFileSync(this.path, "utf8") : "";
  }

  get file() {
    return findPrintedFile(this.path, this.directory);
  }

  /** The last one. */
  get start(): ComposeStart {
    return this.io.startWithSteps.mock.lastCall?.[1];
  }

  write(name: string, text: string): void {
    writeFileSync(join(this.directory, name), text);
  }

  addCluster(topology: string, project = "shop"): void {
    this.engine.clusters.push({ project, topology: topologyFrom(topology), containers: [] });
  }

  async up(options: ComposeUpOptions = {}, signal = new AbortController().signal) {
    const { context, output } = createTestContext(this.directory);
    const report = await composeUp(context, options, { io: this.io as unknown as ComposeIo, signal });
    return { ...report, stderr: output.stderr };
  }

  /** Also checks that nothing was written or started. */
  async refuse(options: ComposeUpOptions): Promise<KvorumError> {
    const before = [this.text, this.io.startWithSteps.mock.calls.length];
    const error = await this.up(options).catch((it) => it);
    expect(error).toBeInstanceOf(KvorumError);
    expect([this.text, this.io.startWithSteps.mock.calls.length]).toEqual(before);
    return error;
  }
}

/** With the file of two.yaml, or of these options. */
async function startedShop(options: ComposeUpOptions = { topology: "two.yaml" }): Promise<Shop> {
  const shop = new Shop();
  shop.write("two.yaml", TWO);
  await shop.up(options);
  return shop;
}

const referenceIn = ({ text }: Shop) => /KVORUM_TOPOLOGY: &topology (.*)/.exec(text)?.[1];

test("compose up: writes the default topology, starts and claims its project, and reports the cluster", async () => {
  const shop = new Shop();
  const { document, text, stderr } = await shop.up();
  const start = { project: "shop", topology: topologyFrom("deploy") };
  expect(referenceIn(shop)).toBe("deploy");
  expect(shop.io.requireOwnProject).toHaveBeenCalledWith(expect.objectContaining(start));
  expect(shop.start).toMatchObject({ ...start, path: shop.path, hasConsole: true });
  expect(shop.io.claimCluster).toHaveBeenCalledAfter(shop.io.startWithSteps);
  expect(shop.io.describeReadyCluster.mock.lastCall?.[0]).toMatchObject({
    serving: NODES,
    commands: { cluster: "compose", stop: "npx kvorum compose down" },
  });
  expect([document, text.trim()]).toEqual([
    { file: COMPOSE_FILE_NAME, project: "shop", console: CONSOLE_URL },
    "ready",
  ]);
  expect(stderr).toMatch(/compose\.kvorum\.yaml\n.*3 datacenters\n$/);
});

test.for([{}, { verbose: true }])("compose up %j: Compose's output is shown only on request", async (options) => {
  const { io } = await startedShop({ topology: "local", ...options });
  expect(io.startWithSteps.mock.lastCall?.[2]).toEqual({ verbose: false, ...options, signal: expect.anything() });
});

test.for([
  ["deploy", "asia-southeast1"],
  ["eastus,westus2", "westus2"],
  ["two.yaml", "westus2"],
] as const)("compose up --topology %s --lag: the file has the delay", async ([topology, region]) => {
  const shop = await startedShop({ topology, lag: [[region, 2_000]] });
  expect(replicationDelayMsOf(JSON.parse(referenceIn(shop)?.slice(1, -1) ?? ""), region)).toBe(2_000);
});

// Compose recreates a container whose KVORUM_TOPOLOGY has another text.
test.for<[ComposeUpOptions, RegExp]>([
  [{ topology: "eastus", portOffset: 100 }, /^eastus$/],
  [{ topology: "two.yaml" }, /^'{"name":"two"/],
  [{ topology: "local.yaml" }, /^'{"name":"local"/],
  [{ topology: "local", lag: [[null, 0]] }, /^'{"name":"local"/],
])("compose up %j: a plain up afterwards writes the same file, without a warning", async ([options, reference]) => {
  const shop = new Shop();
  shop.write("two.yaml", TWO);
  shop.write("local.yaml", "extends: local");
  await shop.up(options);
  const { text } = shop;
  const { stderr } = await shop.up();
  expect([referenceIn(shop), shop.text]).toEqual([expect.stringMatching(reference), text]);
  expect(stderr.trimEnd().split("\n")).toHaveLength(2);
});

test("compose up: the same --lag again writes the same file", async () => {
  const shop = await startedShop({ topology: "two.yaml", lag: [[null, 2_000]] });
  const { text } = shop;
  await shop.up({ lag: [[null, 2_000]] });
  expect(shop.text).toBe(text);
});

test("compose up: an option replaces only its own part of the file", async () => {
  const shop = await startedShop({ topology: "two.yaml", portOffset: 100 });
  await shop.up({ lag: [[null, 2_000]] });
  expect(shop.file).toMatchObject({
    topology: { name: "two", regions: [{}, { replicationDelayMs: 2_000 }] },
    topologyFile: join(shop.directory, "two.yaml"),
    portOffset: 100,
  });
  await shop.up({ topology: "eastus" });
  expect(shop.file).toMatchObject({ topology: topologyFrom("eastus"), topologyFile: undefined, portOffset: 100 });
});

test.for(["requireEngine", "requireOwnProject", "requireFreePorts"] as const)(
  "compose up: a refusal of %s precedes every change",
  async (check) => {
    const shop = new Shop();
    const error = new KvorumError("unreachable", "refused");
    shop.io[check].mockImplementation(() => {
      throw error;
    });
    expect(await shop.refuse({ topology: "local" })).toBe(error);
  },
);

test.for<[ComposeUpOptions, string]>([
  [{}, "--port-offset 500"],
  [
    { topology: "my two.yaml", lag: [["westus2", 2_000]], portOffset: 100, empty: true },
    "--topology 'my two.yaml' --lag westus2=2s --port-offset 500 --empty",
  ],
])("compose up %j: the advice for a busy port is the same command with free ports", async ([options, expected]) => {
  const shop = new Shop();
  shop.write("my two.yaml", TWO);
  await shop.up(options);
  const [, portOffset, commandOf] = shop.io.requireFreePorts.mock.lastCall ?? [];
  expect([portOffset, commandOf(500)]).toEqual([options.portOffset ?? 0, `npx kvorum compose up ${expected}`]);
});

test("compose up: other regions than those with data start only with --empty", async () => {
  const shop = new Shop();
  shop.addCluster("eastus");
  const { code, remedy } = await shop.refuse({ topology: "local" });
  expect([code, remedy]).toEqual(["invalid_argument", expect.stringMatching(/compose up --topology local --empty$/m)]);
  await shop.up({ topology: "local", empty: true });
  expect(shop.start.topology.name).toBe("local");
});

test("compose up: --empty is refused for regions that have data", async () => {
  const shop = new Shop();
  shop.addCluster("local");
  expect(await shop.refuse({ topology: "local", empty: true })).toMatchObject({
    code: "invalid_argument",
    message: expect.stringContaining("empty"),
    remedy: expect.stringContaining("compose down --volumes"),
  });
});

test.for([
  [["former"], "former"],
  [["former", "shop"], "shop"],
] as const)("compose up: with data in the projects %j, it starts %s", async ([projects, expected]) => {
  const shop = new Shop();
  for (const project of projects) {
    shop.addCluster("local", project);
  }
  await shop.up({ topology: "local" });
  expect(shop.start.project).toBe(expected);
});

test("compose up: names the volumes that it cannot attribute, unless the regions have their own data", async () => {
  const shop = new Shop();
  shop.engine.uncertainVolumes.push("shop_a-0123abcd");
  expect((await shop.up({ topology: "local" })).stderr).toContain("shop_a-0123abcd");
  shop.addCluster("local");
  expect((await shop.up()).stderr).not.toContain("shop_a-0123abcd");
});

test("compose up: refuses the paused containers of its project, and says how to resume them", async () => {
  const shop = new Shop();
  shop.engine.containers.push(
    { name: "a", project: "shop", state: "paused" },
    { name: "b", project: "shop", state: "running" },
    { name: "c", project: "former", state: "paused" },
    { name: "d", project: "shop", state: "paused" },
  );
  expect(await shop.refuse({ topology: "local" })).toMatchObject({
    code: "unreachable",
    message: expect.stringContaining("2 paused containers"),
    remedy: "docker unpause a d",
  });
});

test.for([
  [
    "another link",
    TWO.replace("name: two,", "name: two, intraRegionRttMs: 3,"),
    /has changed.*\n.*up --topology two.yaml\n/,
  ],
  ["another delay", TWO.replace("[b]", "[b], replicationDelayMs: 5"), /other delays.*\n.*up --topology two.yaml\n/],
  ["an error", "[", /two.yaml has changed.*\n.*two.yaml:1:/],
] as const)("compose up: a topology file with %s is reported, and not applied", async ([, changed, warning]) => {
  const shop = await startedShop();
  const { text } = shop;
  shop.write("two.yaml", changed);
  expect((await shop.up()).stderr).toMatch(warning);
  expect(shop.text).toBe(text);
});

test("compose up: a topology file that is gone, or is named again, causes no warning", async () => {
  const shop = await startedShop();
  shop.write("two.yaml", TWO.replace("two", "renamed"));
  expect((await shop.up({ topology: "two.yaml" })).stderr).not.toContain("two.yaml");
  rmSync(join(shop.directory, "two.yaml"));
  expect((await shop.up()).stderr).not.toContain("two.yaml");
});

const MOVE_AWAY = `mv ${COMPOSE_FILE_NAME} ${COMPOSE_FILE_NAME}.old`;

test.for<[ComposeUpOptions, string]>([
  [{ topology: "local" }, "--topology local"],
  [{ topology: "two.yaml", portOffset: 100 }, "--topology two.yaml --port-offset 100"],
])(
  "compose up %j: an edited file is started as it is, with the command that prints it again",
  async ([options, words]) => {
    const shop = await startedShop(options);
    const edited = `${shop.text}# mine\n`;
    shop.write(COMPOSE_FILE_NAME, edited);
    const { stderr } = await shop.up();
    expect(stderr).toMatch(/^compose.kvorum.yaml .*edited/);
    expect(stderr).toContain(`${MOVE_AWAY} && npx kvorum compose up ${words}\n`);
    expect([shop.text, shop.io.startWithSteps.mock.calls.length]).toEqual([edited, 2]);
  },
);

test.for<ComposeUpOptions>([{ lag: [[null, 2_000]] }, { portOffset: 100 }])(
  "compose up %j: is refused if it would replace an edited file",
  async (options) => {
    const shop = await startedShop();
    shop.write(COMPOSE_FILE_NAME, `${shop.text}# mine\n`);
    expect(await shop.refuse(options)).toMatchObject({
      code: "invalid_argument",
      message: expect.stringContaining(COMPOSE_FILE_NAME),
      remedy: expect.stringContaining(MOVE_AWAY),
    });
  },
);

test("compose up: a file without the console's service starts without it, and without a warning about it", async () => {
  const shop = await startedShop({ topology: "local" });
  shop.write(COMPOSE_FILE_NAME, shop.text.replace("  kvorum-console:", "  mine:"));
  const { document, stderr } = await shop.up();
  expect([shop.start.hasConsole, document]).toMatchObject([false, { console: null }]);
  expect(stderr).not.toContain("console");
});

test.for([
  ["serves after a while", 1_000, "serving", CONSOLE_URL, 1_000],
  ["exits", 1_000, "gone", null, 1_000],
  ["never serves", Infinity, "serving", null, COMPOSE_START.timeoutMs + COMPOSE_START.pollMs],
] as const)("compose up: waits for a console that %s", async ([, afterMs, kind, url, waitedMs]) => {
  const shop = new Shop();
  const startMs = shop.nowMs;
  const end = kind === "serving" ? { kind, url: CONSOLE_URL } : { kind };
  shop.io.readConsoleState.mockImplementation(() => (shop.nowMs - startMs < afterMs ? { kind: "starting" } : end));
  const { document, stderr } = await shop.up({ topology: "local" });
  expect([document, shop.nowMs - startMs]).toMatchObject([{ console: url }, waitedMs]);
  expect(stderr.includes("compose logs kvorum-console")).toBe(url === null);
});

test("compose up: an abort ends the wait for the console", async () => {
  const shop = new Shop();
  shop.io.readConsoleState.mockResolvedValue({ kind: "starting" });
  await expect(shop.up({ topology: "local" }, AbortSignal.abort("interrupted"))).rejects.toBe("interrupted");
});

// dc-a and dc-b are the datacenters of the regions that do not serve.
test.for([
  ["keeps waiting while one of their containers runs", ["gone", "running", "gone"], COMPOSE_START.timeoutMs, null],
  ["fails once their containers have exited", ["gone", "gone", "running"], 0, /dc-a, dc-b exited/],
  ["fails after the timeout", ["gone", "running", "running"], COMPOSE_START.timeoutMs + 1, /dc-a, dc-b .* 180 s/],
] as const)("compose up: with late regions, it %s", async ([, states, waitedMs, message]) => {
  const shop = new Shop();
  shop.io.locateNodes.mockResolvedValue(NODES.map((node, i) => ({ node, state: states[i] })));
  shop.io.awaitRegions.mockImplementation((_record, _signal, onLate) => onLate(NODES.slice(0, 2), waitedMs));
  const remedy = expect.stringContaining("compose logs dc-a dc-b");
  expect(await shop.up({ topology: "local" }).catch((error) => error)).toMatchObject(
    message ? { code: "unreachable", message: expect.stringMatching(message), remedy } : { document: {} },
  );
});
