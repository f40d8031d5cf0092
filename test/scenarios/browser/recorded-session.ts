// Opens the playground at a moment of timed actions, so that what it shows does not depend on the machine's speed.
import type { BrowserContextOptions, Page } from "playwright-core";
import { fragmentOf, valueOfFragment } from "../../../packages/tools/console/src/playground/link.ts";
import { parseMoment } from "../../../packages/tools/console/src/playground/parse-moment.ts";
import type { Moment } from "../../../packages/tools/console/src/protocol/channel.ts";
import type { UserAction } from "../../../packages/tools/console/src/protocol/user-action.ts";
import type { BuiltPlayground } from "./built-playground.ts";

export type Timed = readonly [atMs: number, act: UserAction];

interface Session {
  readonly topology?: string;
  readonly acts: readonly Timed[];
  readonly atMs: number;
}

export async function openSession(
  { browser, server }: BuiltPlayground,
  { topology = "deploy", acts, atMs, ...options }: Session & BrowserContextOptions,
): Promise<Page> {
  const page = await browser.newPage({ reducedMotion: "reduce", ...options });
  const timed = acts.map(([actAtMs, act], i) => ({ id: 10 * (i + 1), atMs: actAtMs, act }));
  await page.goto(`${server.url}#${await fragmentOf({ topology, seed: 1, acts: timed, atMs })}`);
  return page;
}

/** Null if the address holds none. */
export function momentInAddress(page: Page): Promise<Moment | null> {
  return valueOfFragment(new URL(page.url()).hash.slice(1)).then(parseMoment, () => null);
}

/** Resolves when no replay is in progress: only then is there a fingerprint. Only the test's own timeout applies. */
export async function untilReplayed(page: Page): Promise<void> {
  await page.locator(".timeline-hash").waitFor({ state: "attached", timeout: 0 });
}
