// Runs the body of a user's test in a process of its own, with a cluster and some helpers in scope.
import { expect } from "vitest";
import { Project, type Runtime } from "./project.ts";

const HEAD = `import { createCluster, routeOpenKv } from "kvorum/testing"; import http from "node:http";
  const DAY_MS = 86_400_000, sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
  async function serve(handle) {
    const server = http.createServer(async (request, response) => response.end(await handle(request.url)));
    await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
    return "http://127.0.0.1:" + server.address().port;
  }
  const text = async (url, options) => await (await fetch(url, options)).text();
  await text(await serve(() => "loads the HTTP client"));
  const cluster = await createCluster("local");`;

/** The program defines `result`. Its lines are numbered from 1. */
export async function runTest(
  runtime: Runtime,
  program: string,
  imports = "",
  files: Readonly<Record<string, string>> = {},
): Promise<{ result: unknown; warnings: string[] }> {
  using project = new Project({
    ...files,
    "main.mjs": `${imports}${HEAD.replaceAll("\n", "")}${program}; console.log(JSON.stringify(result)); process.exit();`,
  }).install();
  const { stdout, stderr } = await project.run([runtime, ...(runtime === "deno" ? ["run", "-A"] : []), "main.mjs"]);
  expect(stdout, stderr).not.toBe("");
  const warnings = stderr.matchAll(/^kvorum: (\S+): the cluster's clock may have overtaken (.*?)\. /gm);
  return { result: JSON.parse(stdout), warnings: [...warnings].map(([, place, name]) => `${place} ${name}`) };
}
