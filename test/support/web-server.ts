// A running server of examples/web, in any framework.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { findFreePorts } from "@kvorum/launchers";
import { expect, vi } from "vitest";

/** A framework compiles a route at its first request. */
export const UNTIL_READY = { timeout: 120_000, interval: 100 };

export class WebServer implements AsyncDisposable {
  readonly url: string;
  /** Its standard output and error so far. */
  log = "";
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown[]>;

  /** Resolves when it has read from its store. @param command PORT stands for a free port, which the environment names too */
  static async start(command: readonly string[], cwd: string, env: NodeJS.ProcessEnv): Promise<WebServer> {
    const port = String((await findFreePorts([20_000 + Math.floor(Math.random() * 10_000)], "127.0.0.1"))[0]);
    const [program = "", ...words] = command.map((word) => (word === "PORT" ? port : word));
    const address = { PORT: port, HOST: "127.0.0.1", HOSTNAME: "127.0.0.1" };
    const child = spawn(program, words, { cwd, env: { ...env, ...address }, detached: true });
    const server = new WebServer(child, `http://127.0.0.1:${port}`);
    const read = async () => {
      const response = await fetch(`${server.url}/orders?id=none`).catch(() => null);
      // Nuxt serves a page of its own while it starts.
      if (child.exitCode === null && !response?.headers.get("content-type")?.includes("json")) {
        throw new Error(`not ready: ${response?.status}\n${server.log}`);
      }
      return response;
    };
    try {
      const response = await vi.waitFor(read, UNTIL_READY);
      expect(await response?.text(), server.log).toContain('"state":null');
      return server;
    } catch (error) {
      await server[Symbol.asyncDispose]();
      throw error;
    }
  }

  private constructor(child: ChildProcess, url: string) {
    this.url = url;
    this.#child = child;
    this.#closed = once(child, "close");
    for (const stream of [child.stdout, child.stderr]) {
      stream?.setEncoding("utf8").on("data", (text: string) => {
        this.log += text;
      });
    }
  }

  /** The orders whose job has finished here, with repetitions. */
  get shipped(): readonly string[] {
    return [...this.log.matchAll(/shipped ([\da-f-]{36})/g)].map(([, id = ""]) => id);
  }

  /** @throws Error unless the response is a 200 */
  async placeOrder(): Promise<{ readonly id: string; readonly cookie: string }> {
    // SvelteKit takes a POST without a type for a cross-site form.
    const headers = { "content-type": "application/json" };
    const response = await fetch(`${this.url}/orders`, { method: "POST", headers, body: "{}" });
    const text = await response.text();
    expect(response.status, text).toBe(200);
    return { id: JSON.parse(text).id, cookie: response.headers.getSetCookie()[0]?.split(";")[0] ?? "" };
  }

  /** The events of an order, as text. */
  async watchOrder(id: string, cookie = ""): Promise<ReadableStream<string>> {
    const { body } = await fetch(`${this.url}/events?id=${id}`, { headers: { cookie } });
    return (body ?? expect.unreachable()).pipeThrough(new TextDecoderStream());
  }

  /** Sends SIGTERM to the process alone, as a container runtime does. Returns its exit code. */
  async terminate(): Promise<unknown> {
    this.#child.kill("SIGTERM");
    return (await this.#closed)[0];
  }

  /** Kills the process and its children. */
  async [Symbol.asyncDispose](): Promise<void> {
    try {
      process.kill(-Number(this.#child.pid), "SIGKILL");
    } catch {
      // They have all exited.
    }
    await this.#closed;
  }
}
