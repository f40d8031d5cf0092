// The README's three uses and the two tutorials, from the packed package, in the environments that users have (docs/internals/environments.md).
// Each command gives the documented result, or refuses with a remedy that works. Nothing outside the project changes, and nothing in it is
// overwritten or left to another owner.
import { createHash } from "node:crypto";
import { lstatSync, readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { beforeAll, test } from "vitest";
import { followPage } from "../../repository/docs/follow-page.ts";
import { stepsOf, withoutDocker } from "../../repository/docs/page-steps.ts";
import { drawEnvironments, UNLIKE_ENVIRONMENTS } from "../environments/draw-environments.ts";
import {
  composeCommandsOf,
  composeUp,
  INCLUDED_FILE,
  INPUT_FILES,
  LEARNER,
  measureLag,
  useSdk,
} from "../environments/follow-readme.ts";
import { Toolbox } from "../environments/toolbox.ts";
import { UserProject } from "../environments/user-project.ts";
import { INSTALL_TIMEOUT_MS } from "../package/installed-project.ts";

const TUTORIAL = "docs/tutorial.md";
const APPLICATION_TUTORIAL = "docs/guides/fix-an-application.md";
/** With an image build, on a busy machine. */
const ENVIRONMENT_TIMEOUT_MS = 1_800_000;
/** Each checkout has 30 ports from 12400 and from 13400, below those of `kvorum up`. */
const [PORT_OFFSET_FIRST, PORTS_PER_CHECKOUT] = [5_000, 30];

/** What installers and Docker keep, and the data of `kvorum dev` (docs/guides/dev.md). */
const IGNORED = /\/(?:node_modules|\.docker|\.local\/state\/(?:pnpm|kvorum\/dev))$/;

let toolbox: Toolbox;

beforeAll(async () => {
  toolbox = await Toolbox.create();
  return () => toolbox[Symbol.dispose]();
}, INSTALL_TIMEOUT_MS);

for (const [index, environment] of drawEnvironments(Number(process.env.PROPERTY_SEED ?? 1)).entries()) {
  const options = {
    tags: UNLIKE_ENVIRONMENTS.includes(environment) ? [] : ["full"],
    timeout: ENVIRONMENT_TIMEOUT_MS,
    concurrent: true,
  };
  test(`environment ${index}: ${Object.values(environment).join(", ")}`, options, async ({ skip, expect }) => {
    skip(environment.user === "root" && process.getuid?.() !== 0, "only root can run a command as root");
    await using project = new UserProject(environment, toolbox, index);
    await using cleanup = new AsyncDisposableStack();
    cleanup.defer(() => removeClusters(project));
    const offsetOf = (checkout: number): number => PORT_OFFSET_FIRST + (2 * index + checkout) * PORTS_PER_CHECKOUT;
    await project.install();
    const observeCopy = await addFilesAndCopy(project, offsetOf(1));
    const [filesBefore, copyBefore] = [digestsOf(project), await observeCopy()];

    // A part that fails does not hide what the later ones would find.
    const failures: Error[] = [];
    const attempt = (part: string, run: () => Promise<unknown>) =>
      run().catch((error) => failures.push(Object.assign(error, { message: `${part}: ${error.message}` })));
    const commands = composeCommandsOf(project, { way: environment.compose, portOffset: offsetOf(0) });
    let address: string | undefined;
    await attempt("Compose", async () => {
      address = await composeUp(project, commands);
    });
    await attempt("script", () => measureLag(project));
    await attempt("SDK", async () => address === undefined || (await useSdk(project, address)));
    await attempt("fault", async () => {
      await project.mustRun(`kvorum fault kill ${LEARNER} --cluster compose`);
      expect(await project.mustRun(`${commands.compose} ps --all --format '{{.State}}' ${LEARNER}`)).toBe("exited\n");
    });
    await attempt("down", async () => {
      await project.mustRun("kvorum compose down --volumes");
      expect(await project.mustRun(`${commands.compose} ps --all --quiet`)).toBe("");
    });
    // The README has used npx. It would double the time of each command, and hide the exit code after Ctrl-C.
    const textOf = (page: string): string => toolbox.page(page).replaceAll("$ npx ", "$ ");
    await attempt("tutorial", async () => {
      // The README has used Compose, so its variant without Docker runs.
      await using terminal = await project.open();
      await followPage(TUTORIAL, stepsOf(withoutDocker(textOf(TUTORIAL))), terminal);
    });
    await attempt("application", async () => {
      await using terminal = await project.open();
      await followPage(APPLICATION_TUTORIAL, stepsOf(textOf(APPLICATION_TUTORIAL)), terminal);
    });

    const isOutside = (path: string): boolean => relative(project.directory, path).startsWith("..");
    const filesAfter = [...digestsOf(project)].filter(([path]) => filesBefore.has(path) || isOutside(path));
    expect.soft(new Map(filesAfter), "the user's files").toEqual(filesBefore);
    expect.soft(await project.mustRun(`find . ! -uid ${project.user.uid}`), "files of another owner").toBe("");
    expect.soft(await observeCopy(), "the second copy").toBe(copyBefore);
    if (failures.length > 0) {
      throw new AggregateError(failures);
    }
  });
}

/** @returns a function that describes the state of the second copy's containers, data and processes */
async function addFilesAndCopy(project: UserProject, portOffset: number): Promise<() => Promise<string>> {
  const { compose: way, copies } = project.environment;
  const terminal = await project.open();
  for (const [name, text] of Object.entries(INPUT_FILES)) {
    terminal.save(name, text);
  }
  const observe = copies === "alone" ? async () => "" : await startCopy(project, portOffset);
  const application = `services: { app: { image: "\${BASE_IMAGE:-node:26-bookworm-slim}", command: [sleep, infinity] } }\n`;
  if (way === "include") {
    terminal.save("compose.yaml", `name: ${project.name}-app\ninclude: [${INCLUDED_FILE}]\n${application}`);
  } else if (way === "project-flag") {
    terminal.save("compose.yaml", application);
  } else if (way === "dotenv") {
    terminal.save(".env", `COMPOSE_PROJECT_NAME=${project.name}-env\n`);
  }
  return observe;
}

async function startCopy(project: UserProject, portOffset: number): Promise<() => Promise<string>> {
  const { checkout, directory: original, name } = project;
  const directory = original.replaceAll(name, `${name}-copy`);
  const member = join(`${checkout}-copy`, relative(checkout, original));
  await project.mustRun(
    `cp -a "${checkout}" "${checkout}-copy"; test "${member}" = "${directory}" || mv "${member}" "${directory}"`,
  );
  const { start, compose } = composeCommandsOf(project, { way: "no-file", portOffset });
  await project.mustRun(`${start}; kvorum up --detach --topology regions.yaml`, { directory });
  await project.mustRun(`kvorum set '["copy"]' 1 --cluster compose; kvorum set '["copy"]' 2`, { directory });
  const script = `docker inspect --format '{{.Id}} {{.State.Status}} {{.State.StartedAt}}' $(${compose} ps --all --quiet)
    kvorum export - --cluster compose 2> /dev/null | grep '"key"'; kvorum export - 2> /dev/null | grep '"key"'`;
  await project.mustRun(script, { directory });
  return async () => (await project.run(script, { directory })).output;
}

/** Of the files in the checkout and the home directory, apart from IGNORED. */
function digestsOf({ checkout, sandbox }: UserProject): ReadonlyMap<string, string> {
  const walk = (path: string): readonly (readonly [string, string])[] => {
    const stats = lstatSync(path);
    if (stats.isDirectory() && !IGNORED.test(path)) {
      return readdirSync(path).flatMap((name) => walk(join(path, name)));
    }
    return stats.isFile() ? [[path, createHash("sha256").update(readFileSync(path)).digest("hex")]] : [];
  };
  return new Map([checkout, join(sandbox, "home")].flatMap(walk));
}

/** Also after a failure, when the projects' files may no longer lead to their containers. */
async function removeClusters(project: UserProject): Promise<void> {
  await project.run(
    `set +e
    docker ps --all --format '{{.Label "com.docker.compose.project"}} {{.Label "com.docker.compose.project.working_dir"}}' |
      grep -F "${project.sandbox}" | cut -d ' ' -f 1 | sort -u | xargs -r -I NAME docker compose -p NAME down -v -t 0
    docker image rm --no-prune kvorum:${project.name}
    find . -name .kvorum -prune -execdir kvorum down --all ';'`,
    { directory: project.sandbox },
  );
}
