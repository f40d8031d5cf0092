// A running `kvorum dev --json`, with its output.
import type { ChildProcess } from "node:child_process";
import { EventEmitter, once } from "node:events";

interface Ready {
  readonly cluster: string;
  readonly regions: readonly { readonly region: string; readonly url: string }[];
  readonly console: string;
}

export class DevSession {
  stdout = "";
  /** With --json: the application's output and the profile. */
  log = "";
  readonly #child: ChildProcess;
  readonly #changes = new EventEmitter();
  readonly #closed: Promise<number | null>;
  #isClosed = false;

  constructor(child: ChildProcess) {
    this.#child = child;
    for (const [stream, field] of [
      [child.stdout, "stdout"],
      [child.stderr, "log"],
    ] as const) {
      stream?.setEncoding("utf8").on("data", (text: string) => {
        this[field] += text;
        this.#changes.emit("change");
      });
    }
    this.#closed = once(child, "close").then(([exitCode]) => {
      this.#isClosed = true;
      this.#changes.emit("change");
      return exitCode;
    });
  }

  async ready(): Promise<Ready & { readonly urls: readonly string[] }> {
    await this.#until(() => this.stdout.includes("\n"));
    const ready: Ready | { error: unknown } = JSON.parse(this.stdout);
    if ("error" in ready) {
      throw new Error(`kvorum dev did not start: ${this.stdout}`);
    }
    return { ...ready, urls: ready.regions.map(({ url }) => url) };
  }

  /** @throws Error — the command ended without printing it */
  logged(pattern: RegExp): Promise<void> {
    return this.#until(() => pattern.test(this.log));
  }

  /** @returns the exit code */
  stop(signal: NodeJS.Signals = "SIGINT"): Promise<number | null> {
    this.#child.kill(signal);
    return this.#closed;
  }

  async #until(isDone: () => boolean): Promise<void> {
    while (!isDone()) {
      if (this.#isClosed) {
        throw new Error(`kvorum dev ended early:\n${this.stdout}${this.log}`);
      }
      await once(this.#changes, "change");
    }
  }
}
