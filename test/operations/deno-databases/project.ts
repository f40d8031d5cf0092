// A directory in which a user runs kvorum and Deno. With KVORUM_CHECKOUT, kvorum is that of another built checkout.
import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { pathToFileURL } from "node:url";
import { createTestDirectory } from "@kvorum/runtime/testing";
import { expect } from "vitest";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";
import { SOURCE_TOKEN } from "../../support/hosted-database.ts";
import { documentOf } from "../../support/kvorum.ts";
import { type CommandResult, resultOf, runProcess } from "../../support/run-process.ts";

const BUILT = join(process.env.KVORUM_CHECKOUT ?? REPOSITORY_DIRECTORY, "packages", "kvorum", "dist");
const DENO = join(REPOSITORY_DIRECTORY, "node_modules", ".bin", "deno");
/** The machine's own proxy must not get a test's requests. */
const WITHOUT_PROXY = { HTTPS_PROXY: undefined, https_proxy: undefined, NO_PROXY: undefined, no_proxy: undefined };

/** What Deno finds in a database, in the order of the keys. */
export interface Contents {
  readonly records: readonly string[];
  readonly versionstamps: readonly string[];
  readonly isSession: readonly boolean[];
  readonly firstPartCounts: readonly number[];
  readonly nextVersionstamp: string;
  /** The value that sorts last in ["log"] after "new" was appended with commitVersionstamp(). */
  readonly lastOfLog: unknown;
}

export class Project {
  readonly directory: string = createTestDirectory();
  token: string | undefined = SOURCE_TOKEN;
  /** Added to the environment of kvorum's commands. */
  variables: NodeJS.ProcessEnv = {};

  pathOf(name: string): string {
    return join(this.directory, name);
  }

  start(...words: readonly string[]): ChildProcess {
    const env = { ...process.env, ...WITHOUT_PROXY, ...this.variables, DENO_KV_ACCESS_TOKEN: this.token };
    return spawn(process.execPath, [join(BUILT, "kvorum.js"), ...words], { cwd: this.directory, env });
  }

  run(...words: readonly string[]): Promise<CommandResult> {
    return resultOf(this.start(...words));
  }

  pipe(input: string, ...words: readonly string[]): Promise<CommandResult> {
    const child = this.start(...words);
    child.stdin?.end(input);
    return resultOf(child);
  }

  async json<T>(...words: readonly string[]): Promise<T> {
    return documentOf<T>(words, await this.run(...words, "--json"));
  }

  /** Runs statements on `kv`, which is Deno's own store in the file. */
  async inDeno(file: string, statements: string): Promise<string> {
    return await this.#deno("eval", "--unstable-kv", `using kv = await Deno.openKv("./${file}"); ${statements}`);
  }

  async generate(file: string, seed: number): Promise<{ readonly messages: number }> {
    return JSON.parse(await this.#program("write-program.mjs", this.pathOf(file), `${seed}`));
  }

  /** Each database gets one more record. */
  async read(...databases: readonly `${"deno" | "kvorum"}=${string}`[]): Promise<readonly Contents[]> {
    const register = pathToFileURL(join(BUILT, "register.js")).href;
    return JSON.parse(await this.#program("read-program.mjs", register, ...databases));
  }

  /** The stored bytes and expiry times of a file of Deno's. */
  rowsOf(file: string): { readonly stored: readonly unknown[]; readonly expiries: readonly number[] } {
    using database = new DatabaseSync(this.pathOf(file));
    const columns = "hex(k) || ' ' || v_encoding || ' ' || hex(v) as stored, expiration_ms as expiry";
    const rows = database.prepare(`select ${columns} from kv order by k`).all();
    return { stored: rows.map(({ stored }) => stored), expiries: rows.map(({ expiry }) => Number(expiry)) };
  }

  #program(name: string, ...words: readonly string[]): Promise<string> {
    return this.#deno("run", "-A", "--unstable-kv", "--no-lock", join(import.meta.dirname, name), ...words);
  }

  async #deno(...words: readonly string[]): Promise<string> {
    const env = { ...process.env, NO_COLOR: "1", DENO_NO_UPDATE_CHECK: "1" };
    const { exitCode, stdout, stderr } = await runProcess([DENO, ...words], { cwd: this.directory, env });
    expect(exitCode, stderr).toBe(0);
    return stdout;
  }
}
