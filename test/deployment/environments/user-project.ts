// A project of one environment, with the packed package installed as the manual says.
import { chownSync, mkdtempSync, realpathSync, rmSync, statSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { delimiter, join } from "node:path";
import { expect } from "vitest";
import { Terminal } from "../../repository/docs/terminal.ts";
import { environmentOfOthers, type Finished, PATH_OF_OTHERS } from "../package/installed-project.ts";
import type { Environment } from "./draw-environments.ts";
import type { Toolbox } from "./toolbox.ts";

/** The user `nobody`. */
const ORDINARY_UID = 65_534;

export class UserProject implements AsyncDisposable {
  /** Holds the checkouts, and the user's home directory. */
  readonly sandbox: string = realpathSync(mkdtempSync(join(tmpdir(), "kvorum-environment-")));
  readonly environment: Environment;
  readonly toolbox: Toolbox;
  /** Differs between the environments of a run, and between runs. */
  readonly name: string;
  readonly checkout: string;
  /** The checkout, or a member of its workspace. */
  readonly directory: string;
  readonly user: { readonly uid: number; readonly gid: number };
  readonly #cleanup = new AsyncDisposableStack();

  constructor(environment: Environment, toolbox: Toolbox, index: number) {
    this.environment = environment;
    this.toolbox = toolbox;
    this.name = `shop-${process.pid}-${index}`;
    const base = environment.path === "spaces" ? `my ${this.name}` : this.name;
    this.checkout = join(this.sandbox, base);
    this.directory = environment.layout === "workspace" ? join(this.checkout, "apps", base) : this.checkout;
    const { uid, gid } = userInfo();
    // The group of the engine's socket is what lets an ordinary user run Docker.
    const isSwitched = environment.user === "ordinary" && uid === 0;
    this.user = isSwitched ? { uid: ORDINARY_UID, gid: statSync("/var/run/docker.sock").gid } : { uid, gid };
    chownSync(this.sandbox, this.user.uid, this.user.gid);
    this.#cleanup.defer(() => rmSync(this.sandbox, { recursive: true, force: true }));
  }

  async install(): Promise<void> {
    const { installer, layout, moduleType } = this.environment;
    const { checkout, directory, toolbox } = this;
    const isMember = layout === "workspace";
    await this.mustRun(`mkdir -p home tmp "${directory}"`, { directory: this.sandbox });
    await this.mustRun(`npm init -y && npm pkg set name=shop type=${moduleType} && tsc --init`);
    const root = await this.open({ directory: checkout });
    if (isMember) {
      root.save(
        "package.json",
        JSON.stringify({ private: true, ...(installer === "npm" && { workspaces: ["apps/*"] }) }),
      );
    }
    const guide = toolbox.page("docs/guides/install.md");
    if (installer === "pnpm") {
      const allowBuilds = /```yaml\n(allowBuilds:[^`]*)```/.exec(guide)?.[1];
      root.save("pnpm-workspace.yaml", `${allowBuilds}${isMember ? "packages: [apps/*]\n" : ""}`);
    } else if (installer === "deno") {
      const links = [join(this.sandbox, "home", "kvorum", "package")];
      root.save("deno.json", JSON.stringify({ links, ...(isMember && { workspace: ["apps/*"] }) }));
      await this.mustRun(
        `mkdir ~/kvorum && tar -xzf "${toolbox.tarball}" -C ~/kvorum && npm pkg set 'dependencies.kvorum=*'`,
      );
    }
    const denoInstall = /```\n(deno install\n[^`]*)```/.exec(guide)?.[1] ?? "deno install";
    await this.mustRun(
      { npm: `npm install "${toolbox.tarball}"`, pnpm: `pnpm add "${toolbox.tarball}"`, deno: denoInstall }[installer],
    );
  }

  /** A new terminal of the user. It is closed with the project. */
  async open(place: Place = {}): Promise<Terminal> {
    const { directory = this.directory, variables, programs = [] } = place;
    const cache = this.toolbox.cacheOf(this.user);
    const inherited = Object.entries(environmentOfOthers()).filter(
      ([name]) => !/^(?:npm_|XDG_|COMPOSE_|INIT_CWD)/.test(name),
    );
    const bins = [directory, this.directory, this.checkout].map((path) => join(path, "node_modules", ".bin"));
    const environment = {
      ...Object.fromEntries(inherited),
      PATH: [...programs, ...(await this.toolbox.pathFor(this.environment.node)), ...bins, PATH_OF_OTHERS].join(
        delimiter,
      ),
      HOME: join(this.sandbox, "home"),
      TMPDIR: join(this.sandbox, "tmp"),
      XDG_CACHE_HOME: cache,
      XDG_DATA_HOME: cache,
      npm_config_cache: join(cache, "npm"),
      npm_config_prefer_offline: "true",
      npm_config_audit: "false",
      npm_config_update_notifier: "false",
      // Without a terminal, npx would download a command that the project lacks.
      npm_config_yes: "false",
      DENO_NO_UPDATE_CHECK: "1",
      NO_COLOR: "1",
      no_proxy: "127.0.0.1",
      // The image's tag. The other tests use kvorum:dev.
      KVORUM_VERSION: this.name,
      ...variables,
    };
    return this.#cleanup.use(new Terminal(directory, { environment, user: this.user }));
  }

  async run(script: string, place: Place = {}): Promise<Finished> {
    const job = (await this.open(place)).start(script);
    return { exitCode: await job.exitCode, output: job.output };
  }

  async mustRun(script: string, place: Place = {}): Promise<string> {
    const { exitCode, output } = await this.run(script, place);
    expect(exitCode, `${script}\n${output}`).toBe(0);
    return output;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cleanup.disposeAsync();
  }
}

export interface Place {
  readonly directory?: string;
  readonly variables?: NodeJS.ProcessEnv;
  /** Directories that come first on the PATH. */
  readonly programs?: readonly string[];
}
