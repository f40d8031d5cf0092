// The console of a cluster with TLS, opened with a token that may only read.
// @module-tag full
import { readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { TOPOLOGY } from "../../operations/security/topology.ts";
import { firstLine } from "../../support/kvorum.ts";
import { ProtectedCluster } from "../../support/protected-cluster.ts";
import { openLaptopPage } from "./laptop-page.ts";

test("console: with TLS and a read-only token it shows the cluster and its data, and names the right that a change needs", async () => {
  await using cluster = await ProtectedCluster.start({ topology: TOPOLOGY });
  await cluster.json("set", '["kept"]', "1");
  const { token } = await cluster.json<{ token: string }>("token", "add", "viewer", "--rights", "read,monitor");
  writeFileSync(cluster.path("viewer.token"), token);
  const file = { ...JSON.parse(readFileSync(cluster.path("ours.json"), "utf8")), tokenFile: "viewer.token" };
  writeFileSync(cluster.path("viewer.json"), JSON.stringify(file));
  const { url } = JSON.parse(await firstLine(cluster.workplace.start("console", "--cluster", "viewer.json", "--json")));
  await using ui = await openLaptopPage();
  const { page } = ui;
  await page.goto(url);
  await page.getByRole("heading", { name: "Virginia takes the writes, Frankfurt follows." }).waitFor();

  const card = page.getByRole("region", { name: "Client A" });
  await card.getByRole("button", { name: "Write" }).click();
  await card
    .getByRole("status")
    .filter({ hasText: /Failed.*use a token that may read, write and operate/ })
    .waitFor();
  await page.getByRole("button", { name: /^Frankfurt/ }).click();
  await page.getByRole("button", { name: "Partition: Both ways" }).click();
  await page.getByText(/“partition” on Frankfurt failed.*operate/).waitFor();
  expect(await page.getByRole("button", { name: /^Heal/ }).count()).toBe(0);

  await ui.click("Data");
  await ui.click('["kept"]');
  await ui.pane("Regions").getByRole("row").filter({ hasText: "europe-west3current" }).waitFor();
  await ui.pane("Entry").getByLabel("Value").fill("2");
  await ui.click("Save");
  await ui
    .pane("Entry")
    .getByRole("alert")
    .filter({ hasText: /viewer.*write/ })
    .waitFor();
  expect(await cluster.json("get", '["kept"]')).toMatchObject({ value: 1 });
});
