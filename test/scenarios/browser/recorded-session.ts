// Opens the playground at a moment of timed actions, so that what it shows does not depend on the machine's speed.
import type { BrowserContextOptions, Page } from "playwright-core";
import { fragmentOf } from "../../../packages/tools/console/src/playground/link.ts";
import type { UserAction } from "../../../packages/tools/console/src/protocol/user-action.ts";
import type { BuiltPlayground } from "./built-playground.ts";

export type Timed = readonly [atMs: number, act: UserAction];

export async function openSession(
  { browser, server }: BuiltPlayground,
  { acts, atMs, ...options }: { readonly acts: readonly Timed[]; readonly atMs: number } & BrowserContextOptions,
): Promise<Page> {
  const page = await browser.newPage({ reducedMotion: "reduce", ...options });
  const timed = acts.map(([actAtMs, act], i) => ({ id: 10 * (i + 1), atMs: actAtMs, act }));
  await page.goto(`${server.url}#${await fragmentOf({ topology: "deploy", seed: 1, acts: timed, atMs })}`);
  return page;
}

/** Resolves when no replay is in progress: only then is there a fingerprint. Only the test's own timeout applies. */
export async function untilReplayed(page: Page): Promise<void> {
  await page.locator(".timeline-hash").waitFor({ state: "attached", timeout: 0 });
}
