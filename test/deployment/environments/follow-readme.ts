// The README's three uses, in its order. The cluster has two of its regions, with one datacenter each.
import { stripVTControlCharacters } from "node:util";
import { expect } from "vitest";
import { expectSample } from "../../repository/docs/follow-page.ts";
import { type CommandStep, stepsOf } from "../../repository/docs/page-steps.ts";
import type { UserProject } from "./user-project.ts";

const REGIONS = ["us-east-1", "ap-south-1"];
const OTHER_REGIONS = /^(?:eu-west-1|sa-east-1) .*\n/gm;
export const LEARNER = "ap-south-1-a";
export const INCLUDED_FILE = "compose.kvorum.yaml";

const TOPOLOGY = {
  name: "two",
  primaryRegion: REGIONS[0],
  regions: REGIONS.map((region) => ({ region, datacenters: [`${region}-a`] })),
};

/** The files that the commands below need. */
export const INPUT_FILES = {
  "regions.yaml": JSON.stringify(TOPOLOGY),
  "short.yaml": JSON.stringify({
    name: "short",
    topology: REGIONS.join(),
    duration: "1s",
    workloads: [{ clientRegion: REGIONS[0], ratePerSecond: 5, mix: { write: 100 }, keys: { count: 5 } }],
  }),
};

/** The commands of the README's first use, for one checkout. */
export interface ComposeCommands {
  /** Starts the cluster, and prints its block. */
  readonly start: string;
  /** `docker compose`, with the options that select the project. */
  readonly compose: string;
}

export function composeCommandsOf(
  project: UserProject,
  { way, portOffset }: { readonly way: UserProject["environment"]["compose"]; readonly portOffset: number },
): ComposeCommands {
  const [{ command = "false" } = {}] = commandsUnder(project, "Compose up a multi-region cluster");
  // Environments run side by side.
  const up = command.replace(/--topology \S+/, `--topology regions.yaml --port-offset ${portOffset}`);
  const usual = `COMPOSE_IGNORE_ORPHANS=1 docker compose -f ${INCLUDED_FILE}`;
  if (way !== "project-flag") {
    return { start: up, compose: way === "include" ? "docker compose" : usual };
  }
  const compose = `${usual} -p ${project.name}-flag`;
  const print = `${up.replace("compose up", "compose")} > ${INCLUDED_FILE}`;
  return {
    start: `${print}; ${compose} up -d --build --wait; ${compose} logs --no-log-prefix kvorum-console`,
    compose,
  };
}

/** @returns the gRPC address of the second region */
export async function composeUp(project: UserProject, { start, compose }: ComposeCommands): Promise<string> {
  const [{ sample = "" } = {}] = commandsUnder(project, "Compose up a multi-region cluster");
  // `docker compose logs` begins each line with an escape sequence that clears it.
  const output = stripVTControlCharacters(await project.mustRun(start));
  // Longer ports widen the columns.
  const [wanted = "", found = ""] = [sample, output].map((text) => text.replace(/ +/g, " "));
  const expected = wanted
    .replace(OTHER_REGIONS, "")
    .replace("9 datacenters in 4", "2 datacenters in 2")
    .replace(/^stop .*/m, "…");
  expectSample(start, expected, found);
  expect(await project.mustRun("kvorum status --cluster compose")).toContain("2 of 2 datacenters up");
  const measured = await project.run(`${compose} run --rm -v "$PWD/short.yaml:/work/short.yaml" scenario short.yaml`);
  // Exit code 1 is a failed check, such as that of the links' timing, which is not under test here.
  expect(measured.exitCode, measured.output).toBeOneOf([0, 1]);
  await project.mustRun("test -s reports/short/report.html");
  return /^ap-south-1 +Mumbai +(\S+)/m.exec(output)?.[1] ?? "";
}

/** The script must also pass tsc, after the change that `scenario new` asks for. */
export async function measureLag(project: UserProject): Promise<void> {
  const [create, run] = commandsUnder(project, "Measure replication lag with a script");
  const created = await project.mustRun(create?.command ?? "false");
  let { command = "false", sample = "" } = run ?? {};
  if ((await project.run("tsc --noEmit")).exitCode !== 0) {
    const [rename, from, to] = /mv (\S+) (\S+)$/m.exec(created) ?? [];
    if (rename !== undefined) {
      await project.mustRun(rename);
      command = command.replace(`${from}`, `${to}`);
    }
  }
  const result = await project.run(command);
  expect(result.exitCode, result.output).toBe(0);
  expectSample(command, sample, result.output);
  expect(await project.run("tsc --noEmit"), `tsc, after: ${created}`).toEqual({ exitCode: 0, output: "" });
}

export async function useSdk(project: UserProject, address: string): Promise<void> {
  const { program, sample } = sdkSampleOf(project);
  (await project.open()).save("client.mjs", program.replace(/127\.0\.0\.1:\d+/, address));
  expectSample("node", sample, await project.mustRun("node client.mjs"));
}

function commandsUnder(project: UserProject, heading: string): readonly CommandStep[] {
  return stepsOf(sectionOf(project, heading)).filter((step) => step.kind === "command");
}

function sectionOf({ toolbox }: UserProject, heading: string): string {
  return (
    toolbox
      .page("README.md")
      .split(/^## /m)
      .find((section) => section.startsWith(heading)) ?? ""
  );
}

/** The README's SDK program, and its output. */
export function sdkSampleOf(project: UserProject): { readonly program: string; readonly sample: string } {
  const [, program = "", sample = ""] =
    /```js\n(.*?)```\s+```\n(.*?)```/s.exec(sectionOf(project, "Use the SDK")) ?? [];
  expect(sample).not.toBe("");
  return { program, sample };
}
