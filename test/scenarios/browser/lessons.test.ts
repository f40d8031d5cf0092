// @module-tag full
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type BuiltPlayground, servePlayground } from "./built-playground.ts";
import { openSession } from "./recorded-session.ts";

let built: BuiltPlayground;

beforeAll(async () => {
  built = await servePlayground();
});
afterAll(() => built[Symbol.asyncDispose]());

interface Reader extends AsyncDisposable {
  readonly page: Page;
  /** Chooses a prediction or a proposed action. @returns the cluster's answer */
  answer(choice: string): Promise<string>;
  advance(): Promise<void>;
}

/** Uses a phone viewport and reduced motion, to keep rendering cheap on a busy machine. A lesson must cope with the top speed. */
async function begin(lesson: string, topology = "deploy"): Promise<Reader> {
  const page = await openSession(built, { topology, acts: [], atMs: 0, viewport: { width: 390, height: 844 } });
  await page.getByLabel("Speed").selectOption("50");
  await page.getByRole("tab", { name: "Lessons" }).click();
  await page.getByRole("button", { name: lesson }).click();
  const next = page.getByRole("button", { name: "Continue" });
  return {
    page,
    answer: async (choice) => {
      await page.getByRole("article").getByRole("button", { name: choice, exact: true }).click();
      await next.waitFor();
      return (await page.locator(".lessons-told").textContent()) ?? "";
    },
    advance: () => next.click(),
    [Symbol.asyncDispose]: () => page.close(),
  };
}

/** All durations that a text names, in ms. */
function durationsIn(text: string): readonly number[] {
  return [...text.matchAll(/([\d.]+) (ms|s)\b/g)].map(
    ([, digits, unit]) => Number(digits) * (unit === "s" ? 1_000 : 1),
  );
}

/** The value of the lesson's key in a region, as the page shows it. */
async function valueIn(page: Page, region: string): Promise<string | null> {
  return await page
    .getByRole("article")
    .locator(".clients-watched div", { hasText: region })
    .locator("dd")
    .textContent();
}

/** Waits until all faults are healed and the original leader is back. */
async function untilInOrder(page: Page): Promise<void> {
  await page.getByRole("heading", { name: "Virginia takes the writes, Frankfurt and Singapore follow." }).waitFor();
  await page.getByRole("button", { name: /^Heal/ }).first().waitFor({ state: "detached" });
}

test("lesson, a stale read: the local replica is fast but stale, and the latest value costs a WAN round trip", async () => {
  await using reader = await begin("A stale read");
  const [, crossedMs] = durationsIn(await reader.answer("Write blue in Virginia"));
  expect(crossedMs).toBeGreaterThan(50);
  await reader.advance();
  const stale = await reader.answer("green");
  expect(stale).toContain("Singapore answered blue");
  const [nearMs = 0, committedBeforeMs] = durationsIn(stale);
  expect(committedBeforeMs).toBeGreaterThan(0);
  expect([await valueIn(reader.page, "Virginia"), await valueIn(reader.page, "Singapore")]).toEqual([
    "green",
    expect.stringContaining("blue"),
  ]);
  await reader.advance();
  const strong = await reader.answer("A round trip to Virginia");
  expect(strong).toContain("As you predicted");
  expect(strong).toContain("green, after");
  expect(durationsIn(strong)[0]).toBeGreaterThan(50 * nearMs);
  await reader.advance();
  await reader.page.getByRole("button", { name: "Next: Read your own writes" }).waitFor();
  await untilInOrder(reader.page);
});

test("lesson, a stale read: the reader is in the farthest region, not in the last of the list", async () => {
  await using reader = await begin("A stale read", "Frankfurt,Tokyo,Paris");
  const [, crossedMs] = durationsIn(await reader.answer("Write blue in Frankfurt"));
  expect(crossedMs).toBeGreaterThan(100);
  expect(crossedMs).toBeLessThan(150);
  await reader.advance();
  expect(await reader.answer("blue")).toMatch(/As you predicted.*Tokyo answered blue.*stale read/s);
});

test("lesson, read your own writes: an eventual read misses the write, and a session read waits for it", async () => {
  await using reader = await begin("Read your own writes");
  await reader.answer("Save “draft 1”, then slow the link down");
  await reader.advance();
  expect(await reader.answer("draft 2")).toMatch(/showed draft 1, [\d.]+ ms after “draft 2” had been committed/);
  await reader.advance();
  const session = await reader.answer("draft 3, after a wait");
  expect(session).toMatch(/As you predicted.*draft 3, after/s);
  const [sessionMs, withoutMs = 0] = durationsIn(session);
  expect(sessionMs).toBeGreaterThan(50 * withoutMs);
  await reader.advance();
  await untilInOrder(reader.page);
});

test("lesson, three voters: two continue without the leader, one alone does not", async () => {
  await using reader = await begin("Why three voters");
  const one = await reader.answer("Yes, after a moment");
  expect(one).toMatch(/Saved .* after the leader was switched off.*elected us-east4-[bc]/s);
  expect(durationsIn(one)[0]).toBeGreaterThan(200);
  await reader.advance();
  const two = await reader.answer("Yes, one is enough");
  expect(two).toMatch(/the client timed out.*Reading still works.*still here/s);
  expect(durationsIn(two)[0]).toBeGreaterThanOrEqual(10_000);
  await reader.advance();
  expect(durationsIn(await reader.answer("Switch them on again"))[0]).toBeLessThan(1_000);
  await reader.advance();
  await untilInOrder(reader.page);
});

test("lesson, a cut cable: writers are unaffected, partitioned readers get a stale answer or none", async () => {
  await using reader = await begin("A cut ocean cable");
  const [afterMs = 0, beforeMs = 0] = durationsIn(await reader.answer("Yes, as quickly as ever"));
  expect(afterMs).toBeLessThan(3 * beforeMs + 10);
  await reader.advance();
  expect(await reader.answer("20")).toMatch(/10, in [\d.]+ ms/);
  expect(await valueIn(reader.page, "Virginia")).toBe("20");
  await reader.advance();
  expect(durationsIn(await reader.answer("An error, after a while"))[0]).toBeGreaterThanOrEqual(10_000);
  await reader.advance();
  await reader.answer("Within seconds, by itself");
  expect(await valueIn(reader.page, "Singapore")).toBe("20");
  await reader.advance();
  await untilInOrder(reader.page);
});

test("lesson, a lost region: the unreplicated order is lost, listed and quarantined", async () => {
  await using reader = await begin("A lost region");
  expect(await reader.answer("Yes")).toContain("As you predicted");
  expect(await valueIn(reader.page, "Virginia")).toBe("order 2");
  await reader.advance();
  expect(await reader.answer("Frankfurt has it")).toMatch(/newest order is order 1.*lists 1 write/s);
  await reader.advance();
  expect(await reader.answer("order 1, and order 2 is kept aside")).toMatch(/As you predicted.*as the branch/s);
  await reader.advance();
  await untilInOrder(reader.page);
});

test("lesson, a queue: every order is delivered across a failover and a crash", async () => {
  await using reader = await begin("A queue through a failover");
  expect(await reader.answer("Let the warehouse listen, and send order 1")).toMatch(/order 1 arrived after .* once/);
  await reader.advance();
  expect(await reader.answer("It arrives")).toMatch(/order 2 arrived after .*The move took/s);
  await reader.advance();
  const crash = await reader.answer("Never");
  expect(crash).toMatch(/order 3 arrived after/);
  // Not how long it took: at this speed a busy page may send the order only after the election.
  expect(crash).toMatch(/was told “sent” after/);
  await reader.advance();
  await untilInOrder(reader.page);
});

test("lesson: after a rewind, the reader is returned to the lesson's current point", async () => {
  await using reader = await begin("A stale read");
  await reader.answer("Write blue in Virginia");
  await reader.advance();
  await reader.answer("green");
  await reader.advance();
  await reader.page.getByRole("slider").press("Home");
  await reader.page.getByText("0:00.00").waitFor();
  expect(await reader.answer("A round trip to Virginia")).toContain("green, after");
});
