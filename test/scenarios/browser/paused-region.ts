// The steps of a stale read from a paused region, which are the same in the console and in the playground.
import type { Page } from "playwright-core";

/** Leaves Singapore paused, and client B with a stale read from there. */
export async function readStaleInPause(page: Page): Promise<void> {
  await write(page, "before");
  await page.getByRole("button", { name: /^Singapore/ }).click();
  await page.getByRole("button", { name: "Replication lag: Paused" }).click();
  await page.getByRole("heading", { name: /Frankfurt follows\. Replication is paused in Singapore\.$/ }).waitFor();
  await write(page, "during");
  // Without the pause, no write takes seconds to arrive.
  await page.getByRole("row", { name: /asia-southeast1-b.*replication paused at most [\d.]+ s/ }).waitFor();
  await read(page, /: before.*Stale read\. It missed during.*at most [\d.]+ s old/s);
}

export async function readFreshAfterHeal(page: Page): Promise<void> {
  await page.getByRole("button", { name: "Heal: Singapore: replication paused" }).click();
  await page.getByRole("heading", { name: /Frankfurt and Singapore follow\.$/ }).waitFor();
  await read(page, /✓ Read in .*: during/);
  await page.getByText(/latest: .* to .* Singapore: replication paused/).waitFor();
}

async function write(page: Page, value: string): Promise<void> {
  const card = page.getByRole("region", { name: "Client A" });
  await card.getByRole("textbox").fill(value);
  await card.getByRole("button", { name: "Write" }).click();
  await page.locator(".clients-watched dd", { hasText: value }).first().waitFor();
}

async function read(page: Page, answer: RegExp): Promise<void> {
  const card = page.getByRole("region", { name: "Client B" });
  await card.getByRole("button", { name: "Read" }).click();
  await card.getByRole("status").filter({ hasText: answer }).waitFor();
}
