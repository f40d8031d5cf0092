// The README's four regions from the packed package, as an ordinary user beside a running application: the block, the console in a
// browser, scenarios, the SDK, a move to other regions, and the stop.
// @module-tag full
import { mustExist } from "@kvorum/base";
import { chromium } from "playwright-core";
import { expect, test } from "vitest";
import { UNLIKE_ENVIRONMENTS } from "../environments/draw-environments.ts";
import { composeCommandsOf, useSdk } from "../environments/follow-readme.ts";
import { Toolbox } from "../environments/toolbox.ts";
import { UserProject } from "../environments/user-project.ts";

const REGIONS = "us-east-1,eu-west-1,ap-south-1,sa-east-1";
const PORT_OFFSET = 11_500;
/** With an installation and an image build, on a busy machine. */
const TIMEOUT_MS = 1_800_000;

test("compose up: the README's regions serve every use, and their data moves to others", {
  timeout: TIMEOUT_MS,
}, async () => {
  using toolbox = await Toolbox.create();
  const environment = { ...mustExist(UNLIKE_ENVIRONMENTS[0], "an environment"), node: "26", path: "plain" } as const;
  await using project = new UserProject(environment, toolbox, 0);
  await using cleanup = new AsyncDisposableStack();
  await project.install();
  (await project.open()).save(
    "compose.yaml",
    `services: { app: { image: "\${BASE_IMAGE:-node:26-bookworm-slim}", command: [sleep, infinity] } }`,
  );
  cleanup.defer(async () => {
    await project.run(
      `kvorum compose down -v; docker compose down -t 0; docker image rm --no-prune kvorum:${project.name}`,
    );
  });
  const { start } = composeCommandsOf(project, { way: "no-file", portOffset: PORT_OFFSET });
  const block = await project.mustRun(`docker compose up -d; ${start.replace("regions.yaml", REGIONS)}`);
  expect(block).toContain("9 datacenters in 4 regions");

  await checkConsole(/^console +(\S+)/m.exec(block)?.[1] ?? "");
  await useSdk(project, /^ap-south-1 +Mumbai +(\S+)/m.exec(block)?.[1] ?? "");
  const lag = /^measure lag +(.*)/m.exec(block)?.[1] ?? "false";
  for (const scenario of ["replication-lag", "leader-crash", "region-partition"]) {
    const { exitCode, output } = await project.run(lag.replace("replication-lag", scenario));
    expect.soft(exitCode, output).toBe(0);
  }

  const refused = await project.run("npx kvorum compose up --topology Virginia,Ireland,Mumbai");
  expect(refused.exitCode, refused.output).toBe(2);
  await project.mustRun(/^ {2}to copy.*:\n((?: {4}.*\n)+)/m.exec(refused.output)?.[1] ?? "false");
  expect(await project.mustRun(`kvorum status; kvorum get '["user",1]'`)).toMatch(/7 of 7 datacenters up.*Ada/s);
  await project.mustRun("npx kvorum compose down");
  const services = `docker ps --all --filter label=com.docker.compose.project=${project.name} --format '{{.Names}} {{.State}}'`;
  expect(await project.mustRun(services)).toBe(`${project.name}-app-1 running\n`);
});

async function checkConsole(url: string): Promise<void> {
  await using browser = await chromium.launch({ executablePath: process.env.KVORUM_BROWSER ?? "/usr/bin/chromium" });
  const page = await browser.newPage();
  page.setDefaultTimeout(120_000);
  await page.goto(url);
  const regions = page.getByRole("tabpanel", { name: "Regions" });
  await regions.getByText("sa-east-1-b").waitFor();
  await page.getByRole("button", { name: "Start light traffic" }).click();
  await regions
    .getByText(/^lag \d/)
    .first()
    .waitFor();
  await page.getByRole("button", { name: "Write", exact: true }).first().click();
  await page.getByRole("region", { name: "Client A" }).getByText("Saved in").waitFor();
  await page.locator(".clients-watched .clients-current").nth(3).getByText("hello").waitFor();
  await page.getByRole("button", { name: "As a table" }).click();
  await page.getByRole("table", { name: "Datacenters" }).getByRole("button", { name: "eu-west-1-b" }).click();
  await page.getByRole("button", { name: "Kill" }).click();
  await page.getByText("npx kvorum fault kill eu-west-1-b --cluster compose").waitFor();
  expect((await fetch(new URL("/api/news", url))).status).toBe(401);
}
