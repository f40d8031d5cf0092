import type { BrowserContext } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { fragmentOf } from "../../../packages/tools/console/src/playground/link.ts";
import type { Command } from "../../../packages/tools/console/src/protocol/channel.ts";
import type { TimeState, Update } from "../../../packages/tools/console/src/protocol/update.ts";
import { type BuiltPlayground, servePlayground } from "./built-playground.ts";

/** The download budget before the first render. */
const COMPRESSED_BYTES_MAX = 500_000;

let built: BuiltPlayground;

beforeAll(async () => {
  built = await servePlayground();
});
afterAll(() => built[Symbol.asyncDispose]());

/** Talks to the worker as the page does, independently of what the page renders. */
const LISTENING = `
  globalThis.told = [];
  let onTime = () => {};
  globalThis.Worker = class extends Worker {
    constructor(...words) {
      super(...words);
      this.addEventListener("message", ({ data }) => {
        told.push(...data);
        data.filter(({ kind }) => kind === "time").forEach(({ time }) => onTime(time));
      });
      globalThis.send = (sent) => new Promise((resolve) => {
        onTime = (time) => {
          // Pictures that are on their way tell of the speed before, or of a moment on the way.
          if (time.way === undefined && (sent.kind !== "speed" || time.speed === sent.speed)) {
            resolve(time);
          }
        };
        this.postMessage(sent);
      });
    }
  };
`;

interface Playground {
  readonly context: BrowserContext;
  /** Every requested URL, and every browser error. */
  readonly asked: readonly string[];
  readonly errorOutput: readonly string[];
  /** @returns the next reported time state */
  send(command: Command): Promise<TimeState>;
  told(): Promise<readonly Update[]>;
}

/** Opens the playground with time paused. */
async function openPlayground(fragment = ""): Promise<Playground> {
  const context = await built.browser.newContext();
  const page = await context.newPage();
  const asked: string[] = [];
  const errorOutput: string[] = [];
  page.on("request", (request) => asked.push(request.url()));
  page.on("pageerror", (error) => errorOutput.push(error.message));
  await page.addInitScript({ content: LISTENING });
  await page.goto(`${built.server.url}#${fragment}`);
  // Without a link, the playground opens paused and then plays. The first report must not be taken for the answer to the pause below.
  await page.waitForFunction(
    (startsPlaying) =>
      (Reflect.get(globalThis, "told") as readonly Update[]).some(
        (update) => update.kind === "time" && (!startsPlaying || update.time.speed > 0),
      ),
    fragment === "",
  );
  const send = (sent: Command) => page.evaluate<TimeState>(`send(${JSON.stringify(sent)})`);
  await send({ kind: "speed", speed: 0 });
  return { context, asked, errorOutput, send, told: () => page.evaluate<Update[]>("told") };
}

test("playground: runs from static files under any path, with no other host and no network after loading", async () => {
  const { context, asked, errorOutput, send } = await openPlayground();
  expect(built.server.compressedBytes).toBeLessThan(COMPRESSED_BYTES_MAX);
  await context.setOffline(true);
  expect(await send({ kind: "go", atMs: 20_000 })).toMatchObject({ atMs: 20_000 });
  expect(asked.filter((url) => !url.startsWith(built.server.url))).toEqual([]);
  expect(errorOutput).toEqual([]);
  await context.close();
});

test("playground: rewinding and replaying is deterministic, and so is opening its link", {
  tags: ["full"],
}, async () => {
  const { context, send } = await openPlayground();
  await send({ kind: "go", atMs: 3_000 });
  const act = { kind: "set", client: "a", region: "us-east4", key: "cart", value: '["ä", 1.5]' } as const;
  await send({ kind: "act", act });
  const lived = await send({ kind: "go", atMs: 10_000 });
  await send({ kind: "go", atMs: 500 });
  expect(await send({ kind: "go", atMs: 10_000 })).toEqual(lived);
  await context.close();

  const acts = [{ id: 1, atMs: 3_000, act }];
  const other = await openPlayground(await fragmentOf({ topology: "deploy", seed: 1, acts, atMs: 10_000 }));
  expect(await other.send({ kind: "speed", speed: 0 })).toEqual(lived);
  await other.context.close();
});

test("playground: a broken link shows an error and opens the default playground", async () => {
  const { context, told } = await openPlayground("moment=abc");
  const updates = await told();
  expect(updates).toContainEqual({ kind: "notice", message: expect.stringContaining("the link is invalid") });
  expect(updates).toContainEqual({ kind: "world", world: expect.objectContaining({ preset: "deploy" }) });
  await context.close();
});
