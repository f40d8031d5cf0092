// The Data view on a real cluster, checked against what the SDK reads and writes.
// @module-tag full
import { type Kv, KvU64, openKv } from "@kvorum/sdk";
import type { Locator } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Workplace } from "../../support/kvorum.ts";
import { ask } from "../../support/run-in-process.ts";
import { type SmallCluster, startSmallCluster } from "../../support/small-cluster.ts";
import { expectToFitWindow, expectUsableLayout, type LaptopPage, MARKUP, openLaptopPage } from "./laptop-page.ts";

const ADA = { name: "Ada", id: 7n, joined: new Date(0), roles: new Set(["admin"]), avatar: Uint8Array.of(1, 2) };

const workplace = new Workplace();
let cluster: SmallCluster;
let kv: Kv;
let ui: LaptopPage;

beforeAll(async () => {
  cluster = await startSmallCluster(workplace);
  kv = await openKv(cluster.datacenters[0]?.grpc, { database: "shop" });
  const write = kv.atomic().set(["account", 1], ADA).set(["count"], new KvU64(3n)).set([MARKUP], MARKUP.repeat(99));
  for (let i = 0; i < 100; i++) {
    write.set(["order", i], { total: i });
  }
  await write.enqueue(MARKUP).enqueue({ ship: 7n }, { delay: 3_600_000 }).commit();
  const imported = await workplace.pipe(
    '{"key":["broken"],"value":{"$v8":"/w8BAg=="}}\n',
    "import",
    "-",
    "--database",
    "shop",
  );
  expect(imported).toMatchObject({ exitCode: 0 });
  ui = await openLaptopPage();
  await ui.page.goto(cluster.console);
  await ui.click("Data");
});
afterAll(async () => {
  kv?.close();
  await ui?.[Symbol.asyncDispose]();
  await workplace[Symbol.asyncDispose]();
});

function editor(): Locator {
  return ui.pane("Entry").getByLabel("Value");
}

function awaitRow(pane: string, hasText: string | RegExp): Promise<void> {
  return ui.pane(pane).getByRole("row").filter({ hasText }).waitFor();
}

function awaitText(text: string): Promise<void> {
  return ui.page.getByText(text).waitFor();
}

async function setPrefix(prefix: string): Promise<void> {
  await ui.page.getByLabel("Key prefix").fill(prefix);
  await ui.page.keyboard.press("Enter");
}

test("data view: lists typed values and pending messages as text, including an undecodable value", async () => {
  await awaitRow("Entries", '["count"]KvU64');
  await awaitRow("Entries", '["broken"]undecodable0xff0f0102');
  await awaitText("2 messages: 1 ready, 1 delayed, 0 in flight");
  await awaitRow("Queue", /delayedin \d+m.*ship: 7n/);
  await awaitRow("Queue", MARKUP);
  await ui.click(JSON.stringify([MARKUP]));
  expect(await editor().inputValue()).toBe(JSON.stringify(MARKUP.repeat(99)));
  expect(await ui.page.locator("img").count()).toBe(0);
  await ui.click('["account", 1]');
  await awaitRow("Regions", "europe-west3current");
  await expectUsableLayout(ui.page);
  await expectToFitWindow(ui.page);
  expect(ui.errors).toEqual([]);
});

test("data view: pages through a prefix without gaps, and explains a malformed one", async () => {
  await setPrefix("order");
  await awaitRow("Entries", '["order", 49]');
  const keys = ui.pane("Entries").locator("tbody button");
  const firstPage = await keys.allTextContents();
  await ui.click("Next");
  await awaitRow("Entries", '["order", 99]');
  expect([...firstPage, ...(await keys.allTextContents())]).toEqual(
    Array.from({ length: 100 }, (_, i) => `["order", ${i}]`),
  );
  expect(await ui.pane("Entries").getByRole("button", { name: "Next" }).isDisabled()).toBe(true);
  await ui.click("Previous");
  await awaitRow("Entries", '["order", 0]');
  await setPrefix('["order", 77]');
  await awaitRow("Entries", '["order", 77]');
  await setPrefix('["order"');
  await awaitText("cannot read the key");
  await setPrefix("");
});

test("data view: an edit keeps every type, and changes one only after confirmation", async () => {
  await ui.click('["account", 1]');
  const renamed = (await editor().inputValue()).replace("Ada", "Grace");
  await editor().fill(renamed);
  await ui.click("Save");
  await awaitRow("Entries", "Grace");
  await editor().fill(renamed.replace('{"$bigint": "7"}', "7"));
  await ui.click("Save");
  await awaitText("value.id: bigint → number");
  expect((await kv.get(["account", 1])).value).toStrictEqual({ ...ADA, name: "Grace" });
  await ui.click("Change types and save");
  await awaitText("Committed.");
  expect((await kv.get(["account", 1])).value).toStrictEqual({ ...ADA, name: "Grace", id: 7 });
  await kv.set(["account", 1], ADA);
  await awaitText("A later write replaced your change.");
});

test("data view: neither an edit nor a delete overwrites a concurrent write", async () => {
  await ui.click('["order", 1]');
  await editor().fill('{"total": 500}');
  const { versionstamp } = await kv.set(["order", 1], { total: 600 });
  await awaitRow("Regions", `europe-west3current${versionstamp}`);
  await ui.click("Save");
  await awaitText("the entry has changed");
  expect(await editor().inputValue()).toBe('{"total": 500}');
  await ui.click("Delete");
  await ui.click("Delete in all regions");
  await awaitText("the entry has changed");
  expect(await kv.get(["order", 1])).toMatchObject({ versionstamp });
  await ui.click("Cancel");
  expect(await editor().inputValue()).toContain("600");
});

test("data view: deletes an undecodable entry, and creates only keys that do not exist", async () => {
  await ui.click('["broken"]');
  await ui.click("Delete");
  await ui.click("Delete in all regions");
  await awaitText("This key does not exist.");
  await ui.click("New entry");
  for (const [key, value, message] of [
    ["count", "1", "this key already exists"],
    ["broken", "{", "cannot read the value"],
    ["broken", '[{"$u64":"1"}]', "cannot store"],
    ["broken", "5n", "Committed."],
  ] as const) {
    await ui.pane("Entry").getByLabel("Key").fill(key);
    await editor().fill(value);
    await ui.click("Create");
    await awaitText(message);
  }
  expect((await kv.get(["broken"])).value).toBe(5n);
});

test("data view: an edit outlasts a look at another entry", async () => {
  await ui.click('["order", 3]');
  await editor().fill('{"total": 333}');
  await ui.click('["order", 4]');
  await awaitRow("Entries", /\["order", 3\].*edit not saved/);
  await ui.click('["order", 3]');
  expect(await editor().inputValue()).toBe('{"total": 333}');
  await ui.click("Cancel");
  await ui.page.getByText("edit not saved").waitFor({ state: "detached" });
});

test("data view: after the only entry of the last page is deleted, the page before it is shown", async () => {
  await kv.set(["order", 100], 0);
  await setPrefix("order");
  for (const last of ['["order", 49]', '["order", 99]']) {
    await awaitRow("Entries", last);
    await ui.click("Next");
  }
  await ui.click('["order", 100]');
  await ui.click("Delete");
  await ui.click("Delete in all regions");
  await awaitRow("Entries", '["order", 99]');
  await setPrefix("");
});

test("data view: a reload keeps the database and the prefix", async () => {
  await ui.page.getByLabel("Database").selectOption("");
  await setPrefix("count");
  await ui.page.reload();
  await ui.page.getByLabel("Database").getByText("shop").waitFor({ state: "attached" });
  expect(await ui.page.getByLabel("Key prefix").inputValue()).toBe("count");
  expect(await ui.page.getByLabel("Database").inputValue()).toBe("");
  await ui.page.getByLabel("Database").selectOption("shop");
  await setPrefix("");
});

test("data view: shows the old version of a partitioned region, and a region that is down", async () => {
  const old = await kv.get(["order", 2]);
  await ui.click('["order", 2]');
  await ask(workplace, "fault", "partition", "europe-west3");
  const { versionstamp } = await kv.set(["order", 2], "new");
  await awaitRow("Regions", `us-east4current${versionstamp}`);
  await awaitRow("Regions", `europe-west3stale${old.versionstamp}{ total: 2 }`);
  await awaitRow("Entries", "'new'");
  await ui.page.getByLabel("Read from").selectOption("europe-west3");
  await awaitRow("Entries", "{ total: 2 }");
  await ui.click('["order", 5]');
  await ui.click("Delete");
  await ui.click("Delete in all regions");
  await awaitText("Deleted. europe-west3 has not received it yet.");
  await ui.click("New entry");
  await ui.pane("Entry").getByLabel("Key").fill("fresh");
  await editor().fill("1");
  await ui.click("Create");
  await awaitText("Committed. europe-west3 has not received it yet.");
  await ask(workplace, "fault", "kill", "virginia");
  await awaitRow("Regions", "us-east4unreachable");
  await awaitText("read at frankfurt, may be behind");
});

test("data API: needs the token, and answers bad input with 400", async () => {
  const url = new URL(cluster.console);
  const post = async (change: object, token = url.hash.slice(1)): Promise<number> => {
    const body = JSON.stringify({ database: "shop", region: "europe-west3", id: "026100", ...change });
    const headers = { authorization: `Bearer ${token}` };
    return (await fetch(new URL("api/getEntry", url), { method: "POST", headers, body })).status;
  };
  expect([await post({}), await post({}, "wrong")]).toEqual([200, 401]);
  for (const change of [{ id: "x" }, { id: "02".repeat(9_999) }, { region: "mars" }, { database: "@tokens" }]) {
    expect(await post(change)).toBe(400);
  }
});
