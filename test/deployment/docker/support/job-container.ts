// A CI job or a dev container: it has the engine's socket, its own loopback, and one checkout at a path that the engine's host lacks.
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { onTestFinished } from "vitest";
import { KVORUM } from "../../../support/kvorum.ts";
import { runProcess } from "../../../support/run-process.ts";

const IMAGE = process.env.BASE_IMAGE ?? "node:26-bookworm-slim";
const PACKAGE_DIRECTORY = resolve(KVORUM, "../../../..");
const SOCKET = "/var/run/docker.sock";

export interface Outcome {
  readonly exitCode: unknown;
  readonly output: string;
}

/** Where a job has its checkout, and whose loopback it uses. */
export interface JobOptions {
  readonly parent: string;
  readonly network?: "host";
}

/** Runs a script in a new container, in which `npx kvorum` works. */
export type Job = (script: string) => Promise<Outcome>;

/** The checkouts of one test, which all have the name of their Compose project. The test's end removes that project. */
export class Checkouts {
  readonly #root = realpathSync(mkdtempSync(join(tmpdir(), "kvorum-jobs-")));
  readonly project: string = basename(this.#root).toLowerCase();
  /** A parent for jobs whose services create directories on the engine's host. It is removed with the checkouts. */
  readonly hostOnly: string = join(this.#root, "host-only");
  readonly #filter = `--filter label=com.docker.compose.project=${this.project}`;

  constructor() {
    onTestFinished(() => {
      shell(`docker ps -aq ${this.#filter} | xargs -r docker rm -fv; docker network ls -q ${this.#filter} | xargs -r docker network rm
        docker volume ls -q ${this.#filter} | xargs -r docker volume rm`);
      rmSync(this.#root, { recursive: true });
    });
  }

  /** @returns its path on the host */
  create(files: Readonly<Record<string, string>>): string {
    const directory = join(mkdtempSync(join(this.#root, "checkout-")), this.project);
    mkdirSync(directory);
    for (const [name, text] of Object.entries({ "package.json": "{}", ...files })) {
      writeFileSync(join(directory, name), text);
    }
    return directory;
  }

  /** The ids of the project's running containers, and the names of its volumes. */
  list(): string {
    return shell(`docker ps -q ${this.#filter}; docker volume ls -q ${this.#filter}`);
  }

  jobIn(checkout: string, { parent, network }: JobOptions): Job {
    const path = join(parent, this.project);
    const compose = shell(
      `docker info --format '{{range .ClientInfo.Plugins}}{{if eq .Name "compose"}}{{.Path}}{{end}}{{end}}'`,
    );
    const mounts = [
      `${checkout}:${path}`,
      `${PACKAGE_DIRECTORY}:${PACKAGE_DIRECTORY}:ro`,
      `${SOCKET}:${SOCKET}`,
      `${shell("command -v docker")}:/usr/local/bin/docker:ro`,
      `${compose}:/usr/local/lib/docker/cli-plugins/docker-compose:ro`,
    ];
    const flags = [
      ...mounts.map((mount) => `--volume=${mount}`),
      ...["BASE_IMAGE", "KVORUM_VERSION", "NO_COLOR=1", "HOME=/tmp"].map((variable) => `--env=${variable}`),
      `--user=${process.getuid?.()}:${shell(`stat -c %g ${SOCKET}`)}`,
      `--label=com.docker.compose.project=${this.project}`,
      `--network=${network ?? "bridge"}`,
      `--workdir=${path}`,
    ];
    const prelude = `exec 2>&1; kvorum() { node "${KVORUM}" "$@"; }; npx() { "$@"; }`;
    return async (script) => {
      const words = ["docker", "run", "--rm", "--init", ...flags, IMAGE, "bash", "-ec", `${prelude}; ${script}`];
      const { exitCode, stdout, stderr } = await runProcess(words, { cwd: checkout });
      return { exitCode, output: stdout + stderr };
    };
  }
}

function shell(script: string): string {
  return execFileSync("bash", ["-c", script], { encoding: "utf8" }).trim();
}
