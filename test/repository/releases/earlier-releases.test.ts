// What worked with an earlier release still works: its manual and its examples run against today's package, and give the exit codes
// and the --json fields that the release gave. Wording is not compared. CONTRIBUTING.md says how to add a release.
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { mustExist } from "@kvorum/base";
import { createSharedDirectory } from "@kvorum/runtime/testing";
import { expect, test } from "vitest";
import { NodeProcess } from "../../support/node-process.ts";
import { WebServer } from "../../support/web-server.ts";
import { expectExitCode, followPage } from "../docs/follow-page.ts";
import { isCommand, openTerminal, PAGE_TIMEOUT_MS, type Page } from "../docs/manual.ts";
import type { CommandStep, Step } from "../docs/page-steps.ts";
import type { Job } from "../docs/terminal.ts";
import { REPOSITORY_DIRECTORY } from "../tidy/source-files.ts";
import { CORRECTIONS } from "./corrections.ts";
import { documentOf, fieldsOf, findLostFields } from "./json-fields.ts";
import { extractRelease, type Outcome, RELEASES, type Release, readRecording, saveRecording } from "./release.ts";

const SLOW = { timeout: PAGE_TIMEOUT_MS };
/** A built checkout of a release, whose outcomes are recorded in place of the comparison. */
const RECORDED = process.env.KVORUM_REWRITE === "1" ? process.env.KVORUM_CHECKOUT : undefined;
/** One call of kvorum, whose output neither a file nor a program takes. */
const PRINTS_TO_READER = /^(?:\w+=\S+ |npx )*kvorum [^|>]*$/;

type Verify = (step: CommandStep, position: number, job: Job) => Promise<void>;

const parent = createSharedDirectory();
for (const { version, commit } of RELEASES) {
  const release = await extractRelease(commit, parent);
  if (release === undefined) {
    test(`release ${version}`, ({ skip }) => skip(`git history lacks ${commit}`));
  } else if (RECORDED === undefined) {
    defineManualTests(version, release);
    defineClientTests(version, release);
  } else if (JSON.parse(readFileSync(join(RECORDED, "package.json"), "utf8")).version === version) {
    defineRecording(version, release);
  }
}

test("fields: a removed, renamed or retyped one is lost, and a new field, value or kind of element is not", () => {
  const fields = fieldsOf({ ok: true, age: 1, rows: [{ id: "a", only: 1 }, { id: "b" }], leader: { id: "a" } });
  const lostIn = (stdout: string): readonly string[] => findLostFields(fields, documentOf(stdout));
  expect(lostIn('{"ok":false,"age":null,"rows":[{"new":1},{"id":"c"}],"leader":null,"more":1}')).toEqual([]);
  expect(lostIn('{"age":"1","rows":[{"name":"a"}],"leader":[]}')).toEqual([".ok", ".age", ".rows[].id", ".leader"]);
  expect(lostIn("a table")).toEqual(["."]);
});

test("fields: the simulator's counts must exist, whichever events they count", () => {
  const fields = fieldsOf({ probes: { crash_done: 1 } });
  const documents = [{ probes: { pause_done: 2 } }, { probes: 2 }, {}];
  expect(documents.map((document) => findLostFields(fields, document))).toEqual([[], [".probes"], [".probes"]]);
});

test("fields: a warning that the machine was busy may be absent, unless the release gave null in its place", () => {
  expect([{ busy: "it was" }, { busy: null }].map((it) => findLostFields(fieldsOf(it), {}))).toEqual([[], [".busy"]]);
});

function defineManualTests(version: string, release: Release): void {
  const recording = readRecording(version);
  for (const page of release.pages) {
    for (const { command, reason } of page.skipped) {
      test(`release ${version}: ${page.path}: ${command}`, SLOW, ({ skip }) => skip(reason));
    }
    if (page.steps.some(isCommand)) {
      test(`release ${version}: ${page.path} still works`, SLOW, () =>
        follow(release, page, async ({ command }, position, job) => {
          const recorded = recording.find(({ page: path, step }) => path === page.path && step === position);
          const { exitCode, fields } = mustExist(recorded, `the recording of ${command}`);
          const correction = CORRECTIONS.find(
            (one) => one.versions.includes(version) && one.page === page.path && command.includes(one.command),
          );
          const found = {
            exitCode: await job.exitCode,
            lostFields: fields === undefined ? [] : findLostFields(fields, documentOf(job.stdout)),
          };
          expect(found, `${command}\n${job.output.slice(-4_000)}`).toEqual({
            exitCode: correction?.exitCode ?? exitCode,
            lostFields: correction?.lostFields ?? [],
          });
        }),
      );
    }
  }
}

/** The examples that are not commands of a page. */
function defineClientTests(version: string, { directory }: Release): void {
  test(`release ${version}: examples/python still works`, SLOW, async ({ skip }) => {
    skip(spawnSync("python3", ["-c", "import ensurepip"]).status !== 0, "needs python3 with its venv module");
    await using resources = new AsyncDisposableStack();
    const node = resources.use(await NodeProcess.create());
    node.start();
    await node.untilServing();
    const terminal = await openTerminal(resources, {});
    terminal.directory = join(directory, "examples", "python");
    const readme = readFileSync(join(terminal.directory, "README.md"), "utf8");
    const commands = mustExist(/(?<=```sh\n).*?(?=```)/s.exec(readme)?.[0], "the README's commands");
    const job = terminal.start(commands.replace("127.0.0.1:7400", node.address));
    expect(await job.exitCode, job.output).toBe(0);
  });

  if (existsSync(join(directory, "examples", "web"))) {
    test(`release ${version}: examples/web still works`, SLOW, async () => {
      await using resources = new AsyncDisposableStack();
      const { directory: project } = await openTerminal(resources, {});
      cpSync(join(directory, "examples"), join(project, "examples"), { recursive: true });
      for (const name of ["hono", "@hono"]) {
        symlinkSync(join(REPOSITORY_DIRECTORY, "node_modules", name), join(project, "node_modules", name));
      }
      const server = resources.use(
        await WebServer.start([process.execPath, "examples/web/server.ts"], project, process.env),
      );
      const { id } = await server.placeOrder();
      await expect.poll(() => server.shipped, { timeout: PAGE_TIMEOUT_MS / 10 }).toEqual([id]);
      expect(await server.terminate(), server.log).toBe(0);
    });
  }
}

function defineRecording(version: string, release: Release): void {
  for (const page of release.pages.filter(({ steps }) => steps.some(isCommand))) {
    test(`release ${version}: records ${page.path}`, SLOW, async () => {
      const outcomes: Outcome[] = [];
      await follow(release, page, async ({ command, sample }, step, job) => {
        const exitCode = await expectExitCode(command, sample, job);
        const document = command.includes(" --json") ? documentOf(job.stdout) : undefined;
        const fields = document === undefined ? {} : { fields: fieldsOf(document) };
        outcomes.push({ page: page.path, step, command: command.replace(release.directory, "…"), exitCode, ...fields });
      });
      saveRecording(version, page.path, outcomes);
    });
  }
}

/** Takes the page's steps without their samples, and with --json wherever the reader would see a result. */
async function follow({ rules }: Release, { path, steps }: Page, verify: Verify): Promise<void> {
  const unworded = steps.flatMap((step, position): readonly Step[] => {
    if (!isCommand(step)) {
      return step.kind === "dev-output" ? [] : [step];
    }
    const isServer = rules.rulesFor(path, step.command).some(({ ready }) => ready);
    const takesJson = !isServer && PRINTS_TO_READER.test(step.command) && !step.command.includes(" --json");
    const command = takesJson ? step.command.replace(/(?= -- )|$/, " --json") : step.command;
    return [{ kind: "command", command, sample: "", verify: (job) => verify({ ...step, command }, position, job) }];
  });
  await using resources = new AsyncDisposableStack();
  const terminal = await openTerminal(resources, { ...rules.PAGE_RULES[path], checkout: RECORDED });
  await followPage(path, unworded, terminal, rules);
}
