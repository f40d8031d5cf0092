// A project whose requests `kvorum dev` records, and `kvorum races` searches.
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { RaceReport } from "kvorum/testing";
import { expect, onTestFinished, vi } from "vitest";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";
import { DevSession } from "../../support/dev-session.ts";
import { Workplace } from "../../support/kvorum.ts";

export const DEV = ["dev", "--topology", "local", "--no-console"];
export const COUNT = "await kv.set([name], ((await kv.get([name])).value ?? 0) + 1);";

/** `routes` is the text of an object with a function per path, which gets the body and returns the response's text. */
export function application(routes: string, runtime = "deno"): string {
  return `${runtime === "node" ? 'import "kvorum/register";' : ""}
    import { createServer } from "node:http";
    import { connect } from "node:net";
    import { text } from "node:stream/consumers";
    const kv = await Deno.openKv();
    const count = async (name) => { ${COUNT} };
    const routes = ${routes};
    const server = createServer(async (request, response) => {
      try {
        response.end(await routes[request.url.slice(1)](await text(request), request));
      } catch {
        response.writeHead(500).end();
      }
    }).listen(Number(process.env.PORT ?? 0), "127.0.0.1");`;
}

export function createProject(source: string): Workplace {
  const project = new Workplace();
  onTestFinished(async () => {
    await project[Symbol.asyncDispose]();
    vi.unstubAllEnvs();
  });
  writeFileSync(join(project.directory, "main.mjs"), source);
  mkdirSync(join(project.directory, "node_modules", ".bin"), { recursive: true });
  symlinkSync(REPOSITORY_DIRECTORY, join(project.directory, "node_modules", "kvorum"), "junction");
  return project;
}

export async function record(project: Workplace, words: readonly string[], requests: Record<string, RequestInit>) {
  const dev = new DevSession(project.start(...DEV, "--json", ...words));
  const [url] = (await dev.ready()).urls;
  for (const [path, request] of Object.entries(requests)) {
    expect((await fetch(`${url}/${path}`, { method: "POST", ...request })).status, path).toBe(200);
    await dev.logged(new RegExp(`POST /${path} `));
  }
  expect(await dev.stop()).toBe(0);
}

export async function search(project: Workplace, ...words: readonly string[]) {
  const { exitCode, stdout, stderr } = await project.run("races", "--json", ...words);
  expect(stdout, stderr).not.toBe("");
  return { exitCode, ...(JSON.parse(stdout) as RaceReport) };
}
