// The console of a small real cluster from its first write to its end: where data goes, and what the page says when it is cut off.
import { expect, onTestFinished, test } from "vitest";
import { firstLine, Workplace } from "../../support/kvorum.ts";
import { startSmallCluster, writeSmallTopology } from "../../support/small-cluster.ts";
import { type LaptopPage, openLaptopPage } from "./laptop-page.ts";

async function expectInEveryView(ui: LaptopPage, message: RegExp): Promise<void> {
  for (const view of ["Requests", "Data", "Cluster"]) {
    await ui.click(view);
    await ui.page.getByRole("heading", { level: 1, name: message }).waitFor();
  }
}

test("console: a first write shows its own time, a new entry lasts, and the end of the cluster is announced", async () => {
  await using workplace = new Workplace();
  const cluster = await startSmallCluster(workplace);
  await using ui = await openLaptopPage();
  const { page } = ui;
  for (const fragment of ["", "#old"]) {
    await page.goto(new URL(`/${fragment}`, cluster.console).href);
    await expectInEveryView(ui, /^The token in this URL is not valid/);
    expect(await page.getByText(/Asking the datacenters|Loading…|Nothing was written/).count()).toBe(0);
  }

  await page.goto(cluster.console);
  const card = page.getByRole("region", { name: "Client A" });
  await card.getByRole("button", { name: "Write" }).click();
  await card.locator(".clients-leg-ms").first().waitFor();
  // The legs fill the time of the headline, which therefore includes no opening of a client.
  const shares = await card
    .locator(".clients-leg-track span")
    .evaluateAll((bars) => bars.map(({ style }) => [style.marginLeft, style.width].map(Number.parseFloat)));
  const [lastStart = 0, lastWidth = 0] = shares.at(-1) ?? [];
  expect(shares[0]?.[0]).toBeLessThan(10);
  expect(lastStart + lastWidth).toBeGreaterThan(90);

  await ui.click("Data");
  const databases = page.getByLabel("Database");
  await databases.getByText("temporary").waitFor({ state: "attached" });
  expect(await databases.locator("option").allTextContents()).toEqual([
    "(default) · 0 keys",
    expect.stringMatching(/^kvorum-console\.\w+\.0 · 1 key · temporary$/),
  ]);
  await ui.click("New entry");
  await ui.pane("Entry").getByLabel("Key").fill("mine");
  await ui.pane("Entry").getByLabel("Value").fill("7");
  await ui.click("Create");
  await page.getByText("Committed.").waitFor();
  expect(await workplace.json("get", '["mine"]')).toMatchObject({ value: 7 });

  // A suspended console keeps its connections open, and its kernel accepts the click.
  const writes = page.waitForRequest((request) => request.postData()?.includes("too late") ?? false);
  await ui.click("Cluster");
  await card.getByRole("textbox").fill("too late");
  cluster.launcher.kill("SIGSTOP");
  try {
    await card.getByRole("button", { name: "Write" }).click();
    await writes;
    await expectInEveryView(ui, /^The connection to the console is lost.*The data below is old/);
    await card.getByText("The connection to the console is lost").waitFor();
    await ui.click("Data");
    expect(await ui.pane("Regions").textContent()).not.toContain("current");
    await ui.click("Cluster");
  } finally {
    cluster.launcher.kill("SIGCONT");
  }
  await page.getByRole("heading", { name: /takes the writes/ }).waitFor();
  await card.getByRole("radio", { name: "strong" }).check();
  await card.getByRole("button", { name: "Read" }).click();
  await card
    .getByRole("status")
    .filter({ hasText: /✓ Read in .*: hello.*key greeting/ })
    .waitFor();

  await workplace.run("down");
  await expectInEveryView(ui, /^The connection to the console is lost.*kvorum up.*The data below is old/);
  await card.getByRole("button", { name: "Read" }).click();
  await card.getByText("The connection to the console is lost").waitFor();
});

test("console: a stopped cluster offers no healing, and the command of its banner starts it as it was", {
  tags: ["full"],
}, async () => {
  await using workplace = new Workplace();
  const options = ["--topology", writeSmallTopology(workplace), "--lag", "europe-west3=2s"];
  expect(await workplace.run("up", "--data", "data", "--detach", ...options)).toMatchObject({ exitCode: 0 });
  const { url } = JSON.parse(await firstLine(workplace.start("console", "--cluster", "data", "--json")));
  const ui = await openLaptopPage();
  onTestFinished(() => ui[Symbol.asyncDispose]());
  await ui.page.goto(url);
  await ui.page.getByRole("heading", { name: /takes the writes/ }).waitFor();
  await workplace.run("down", "--cluster", "data");
  await expectInEveryView(ui, /^The cluster is stopped\. Start it with npx kvorum up --data .*data\b/);
  expect(await ui.page.getByRole("region", { name: "Active faults" }).count()).toBe(0);
  const banner = await ui.page.getByRole("heading", { level: 1 }).innerText();
  const [, command = ""] = /npx kvorum (.*)\. The data/.exec(banner) ?? [];
  expect(await workplace.run(...command.split(" "), "--detach")).toMatchObject({ exitCode: 0 });
  await ui.page.getByRole("button", { name: "Frankfurt 2 s late on purpose" }).waitFor();
  await workplace.run("down", "--cluster", "data");
});
