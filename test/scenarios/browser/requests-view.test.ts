// The Requests view and the page of `kvorum dev --out`, on a real Profiler that is fed requests with known timings.
import { bytesToHex } from "@kvorum/base";
import { type RunningConsole, startConsole } from "@kvorum/console/server";
import { encodeKey } from "@kvorum/keyspace";
import { LiveCluster, mustFindCluster } from "@kvorum/launchers";
import type { ReadEvent } from "@kvorum/profile";
import { renderProfilePage } from "@kvorum/profile/page";
import { Profiler } from "@kvorum/profile/profiler";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Workplace } from "../../support/kvorum.ts";
import { type SmallCluster, startSmallCluster } from "../../support/small-cluster.ts";
import { expectToFitWindow, expectUsableLayout, type LaptopPage, MARKUP, openLaptopPage } from "./laptop-page.ts";

const READ_MS = { "us-east4": 2, "europe-west3": 90, "asia-southeast1": 220 };

const opened = new AsyncDisposableStack();
const profile = new Profiler({
  command: ["deno", `</title>${MARKUP}`],
  regions: Object.keys(READ_MS),
  nowMs: Date.now,
});
let up: SmallCluster;
let server: RunningConsole;
let ui: LaptopPage;

beforeAll(async () => {
  const workplace = opened.use(new Workplace());
  up = await startSmallCluster(workplace);
  const cluster = opened.use(new LiveCluster(mustFindCluster(workplace.directory, undefined)));
  server = opened.use(await startConsole({ cluster, profile, port: 0, onMessage: () => {} }));
  ui = opened.use(await openLaptopPage());
});
afterAll(() => opened.disposeAsync());

/** A request that reads keys one after another. */
function addRequest(
  name: string,
  region: keyof typeof READ_MS,
  { reads = 1, table = "note", isStale = false } = {},
): void {
  const [startedAtMs, durationMs] = [Date.now(), READ_MS[region]];
  const calls = Array.from({ length: reads }, (_, i) => {
    const start = bytesToHex(encodeKey([table, i]));
    const range = { start, end: `${start}00`, entries: 1 };
    const event: ReadEvent = {
      kind: "read",
      method: "get",
      callId: i,
      followsAtOnce: true,
      database: "",
      outcome: "ok",
      origin: { id: 1, trigger: "http", name, startedAtMs },
      ranges: [range],
      requested: range,
      entries: 1,
      valueBytes: 9,
      versionstamp: "0".repeat(20),
      startedAtMs: startedAtMs + i * durationMs,
      durationMs,
      consistency: isStale ? "eventual" : "strong",
      toPrimary: !isStale,
      servedBy: isStale ? "frankfurt" : "virginia",
      frames: [`${table}.ts:37`, "routes.ts:18"],
    };
    return { event, differsAtLeader: isStale };
  });
  const timing = { startedAtMs, durationMs: reads * durationMs, roundTrips: isStale ? 0 : reads };
  const event = { trigger: "http", name, status: 200, failed: false, ...timing } as const;
  profile.add({ event, calls, region, primaryRegion: "us-east4", leader: "virginia", callsOmitted: 0 });
}

/** Each bar begins where the previous one ends. */
async function expectStaircase(steps: number): Promise<void> {
  const bars = ui.page.locator(".waterfall-bar:visible");
  await bars.nth(steps - 1).waitFor();
  const boxes = await bars.evaluateAll((all) => all.map((bar) => bar.getBoundingClientRect().toJSON()));
  expect(boxes).toHaveLength(steps);
  for (let i = 1; i < steps; i++) {
    expect(boxes[i].left).toBeCloseTo(boxes[i - 1].right, 0);
  }
}

test("requests view: without a profile the console opens on the cluster and says how to get one", async () => {
  await ui.page.goto(up.console);
  await ui.page.locator(".map-datacenter").first().waitFor();
  await ui.click("Requests");
  await ui.page.reload();
  await ui.page.getByText("npx kvorum dev --").waitFor();
});

test("requests view: opens first, and shows routes, findings and the slowest request as they arrive", async () => {
  await ui.page.goto(server.url);
  await ui.page.getByText("Waiting for the first request").waitFor();
  for (const region of ["us-east4", "europe-west3", "asia-southeast1"] as const) {
    addRequest("GET /notes", region, { reads: 10 });
    for (let i = 0; i < 10; i++) {
      addRequest(`GET /notes/${i}`, region);
    }
  }
  addRequest(`GET /${MARKUP}`, "europe-west3", { reads: 3, table: MARKUP, isStale: true });
  await expectStaircase(10);
  const slowest = ui.pane("Routes").locator("tbody tr").first().locator("th, td");
  expect((await slowest.allTextContents()).join("|")).toMatch(/^GET \/notes\|3\|10\|20.0 ms\|90\d ms\|220\d ms$/);
  expect(await ui.pane("Findings").textContent()).toContain("note.ts:37 < routes.ts:18");
  expect(await ui.pane("Waterfall").textContent()).toContain("10 sequential round trips to us-east4");
  await expectUsableLayout(ui.page);
  await expectToFitWindow(ui.page);
});

test("requests view: filters by route and by text, and shows paths, keys and file names as text", async () => {
  const rows = ui.page.locator(".request-row");
  await ui.pane("Findings").getByRole("button", { name: "GET /notes" }).click();
  expect(await rows.count()).toBe(3);
  await ui.click("GET /notes ×");
  await ui.page.getByLabel("Filter requests").fill("singapore");
  expect(await rows.count()).toBe(11);
  await ui.page.getByLabel("Filter requests").fill("EUROPE get");
  expect(await rows.count()).toBe(12);
  await rows.filter({ hasText: MARKUP }).click();
  await ui.pane("Waterfall").getByText(`get ["${MARKUP}", 0] eventual stale`).waitFor();
  expect(await ui.page.locator("img").count()).toBe(0);
  expect(ui.errors).toEqual([]);
});

test("requests view: a paused list stays as it is while the totals continue", { tags: ["full"] }, async () => {
  await ui.click("Pause");
  addRequest("GET /late", "europe-west3");
  await ui.pane("Routes").getByText("GET /late").waitFor();
  const late = ui.pane("Recent requests").getByText("GET /late");
  expect(await late.count()).toBe(0);
  await ui.click("Resume");
  await late.waitFor();
});

test("requests view: explains an outdated token, and recovers when the new URL is opened in the same tab", async () => {
  await ui.page.goto(`${server.url}x`);
  await ui.page.getByText("The token in this URL is not valid").waitFor();
  await ui.page.goto(server.url);
  await ui.pane("Routes").waitFor();
});

test("profile page: shows the same profile without a script or a request", { tags: ["full"] }, async () => {
  await ui.page.goto("about:blank");
  const errorsBefore = ui.errors.length;
  await ui.page.setContent(renderProfilePage(profile.snapshot()));
  await expectStaircase(10);
  await ui.page.locator("summary").filter({ hasText: MARKUP }).click();
  await ui.page.getByText(`get ["${MARKUP}", 0] eventual stale`).waitFor();
  expect(await ui.page.title()).toContain(MARKUP);
  expect(await ui.page.locator("img, script, link").count()).toBe(0);
  await expectUsableLayout(ui.page);
  expect(ui.errors.slice(errorsBefore)).toEqual([]);
});
