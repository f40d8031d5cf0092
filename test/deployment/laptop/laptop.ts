// A user's project on a laptop whose Docker engine runs in a virtual machine. The containers are real, and each trait is imitated.
import { execFileSync } from "node:child_process";
import { chmodSync, copyFileSync, mkdirSync, rmSync, symlinkSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { expect } from "vitest";
import type { Job, Terminal } from "../../repository/docs/terminal.ts";
import type { UserProject } from "../environments/user-project.ts";
import type { Finished } from "../package/installed-project.ts";
import { mountWithoutLocks } from "./lockless-mount.ts";
import { Machine } from "./machine.ts";
import { type DeadTarget, forwardPort } from "./port-forwarder.ts";

export interface Traits {
  /** How far the virtual machine's monotonic clock is behind, as when it was started after the host. */
  readonly bootGapSeconds?: number;
  /** How far the virtual machine's wall clock is behind. */
  readonly wallDriftSeconds?: number;
  /** How long `sleepDuring` lasts. */
  readonly sleepSeconds?: number;
  readonly flushMs?: number;
  readonly forwarder?: DeadTarget;
  readonly hasLocklessMount?: boolean;
  /** The user has typed the project's path in another letter case, and TMPDIR is long and behind a link. */
  readonly hasMacPaths?: boolean;
}

/** Other tests use the usual ports. */
export const PORT_OFFSET = 11_700;
/** The gRPC and HTTP ports of four regions. */
const PUBLISHED_PORTS = [7_410, 8_410].flatMap((first) =>
  Array.from({ length: 40 }, (_, i) => PORT_OFFSET + first + i),
);

export class Laptop implements AsyncDisposable {
  readonly traits: Traits;
  readonly project: UserProject;
  /** The project's directory as a container sees it through a bind mount. */
  readonly mountedDirectory: string;
  readonly #cleanup = new AsyncDisposableStack();
  readonly #host = this.#cleanup.use(new Machine());
  readonly #guest = this.#cleanup.use(new Machine());
  readonly #variables: Record<string, string>;

  private constructor(project: UserProject, traits: Traits) {
    this.traits = traits;
    this.project = project;
    this.mountedDirectory = traits.hasLocklessMount ? join(this.#host.directory, "mount") : project.directory;
    const { directory, environment } = this.#guest;
    copyFileSync(join(import.meta.dirname, "docker.sh"), join(this.#host.directory, "docker"));
    this.#variables = {
      ...this.#host.environment,
      LAPTOP_DOCKER: execFileSync("which", ["docker"], { encoding: "utf8" }).trim(),
      LAPTOP_SERVICE: JSON.stringify({ environment, volumes: [`${directory}:${directory}:ro`] }),
    };
  }

  static async start(project: UserProject, traits: Traits): Promise<Laptop> {
    const laptop = new Laptop(project, traits);
    await laptop.#imitate();
    return laptop;
  }

  open(): Promise<Terminal> {
    return this.project.open({ variables: this.#variables, programs: [this.#host.directory] });
  }

  async run(script: string): Promise<Finished> {
    const job = (await this.open()).start(script);
    return { exitCode: await job.exitCode, output: job.output };
  }

  async mustRun(script: string): Promise<string> {
    const { exitCode, output } = await this.run(script);
    expect(exitCode, `${script}\n${output}`).toBe(0);
    return output;
  }

  /** As on a Mac: both clocks of the host run on. The guest's monotonic clock does not, and its wall clock is set afterwards. */
  sleepDuring(job: Job): void {
    const { sleepSeconds = 0 } = this.traits;
    const containers = this.listContainers();
    job.signal("SIGSTOP");
    try {
      execFileSync("docker", ["pause", ...containers]);
      this.#host.advanceClocks({ monotonicSeconds: sleepSeconds, wallSeconds: sleepSeconds });
      this.#guest.advanceClocks({ wallSeconds: sleepSeconds });
      execFileSync("docker", ["unpause", ...containers]);
    } finally {
      job.signal("SIGCONT");
    }
  }

  /** The ids of the project's containers, as the engine has them. */
  listContainers(): readonly string[] {
    const filter = `label=com.docker.compose.project=${this.project.name}`;
    return execFileSync("docker", ["ps", "-aq", "--filter", filter], { encoding: "utf8" }).match(/\w+/g) ?? [];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.project.run("docker compose -f compose.kvorum.yaml down --volumes --timeout 0; rm compose.kvorum.yaml");
    await this.#cleanup.disposeAsync();
  }

  async #imitate(): Promise<void> {
    const { bootGapSeconds = 0, wallDriftSeconds = 0, flushMs = 0, forwarder } = this.traits;
    // A monotonic clock must not become negative, so the machine that is ahead gets the difference.
    (bootGapSeconds > 0 ? this.#host : this.#guest).advanceClocks({ monotonicSeconds: Math.abs(bootGapSeconds) });
    this.#guest.advanceClocks({ wallSeconds: -wallDriftSeconds });
    this.#host.slowDrive(flushMs);
    this.#guest.slowDrive(flushMs);
    if (forwarder !== undefined) {
      for (const port of PUBLISHED_PORTS) {
        this.#host.redirect({ port, toPort: this.#cleanup.use(await forwardPort(port, forwarder)).port });
      }
    }
    if (this.traits.hasLocklessMount) {
      mkdirSync(this.mountedDirectory);
      this.#cleanup.use(mountWithoutLocks(this.project.directory, this.mountedDirectory));
    }
    if (this.traits.hasMacPaths) {
      this.#imitateMacPaths();
    }
  }

  #imitateMacPaths(): void {
    const { directory } = this.project;
    const typed = join(dirname(directory), basename(directory).toUpperCase());
    symlinkSync(directory, typed);
    this.#cleanup.defer(() => rmSync(typed));
    const root = this.#host.directory;
    const temporary = `var/folders/zz/${"z".repeat(30)}/T/`;
    mkdirSync(join(root, "private", temporary), { recursive: true });
    chmodSync(join(root, "private", temporary), 0o777);
    symlinkSync("private/var", join(root, "var"));
    const preload = join(root, "keep-case.cjs");
    copyFileSync(join(import.meta.dirname, "keep-case.cjs"), preload);
    Object.assign(this.#variables, { PWD: typed, TMPDIR: join(root, temporary), NODE_OPTIONS: `--require=${preload}` });
  }
}
