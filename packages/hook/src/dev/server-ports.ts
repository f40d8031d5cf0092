// Decides where the servers of one copy listen, so that the copies do not collide.
import type { HookConfig } from "./protocol.ts";

const WILDCARDS = ["0.0.0.0", "::", "[::]"];

export class ServerPorts {
  readonly #config: Pick<HookConfig, "port" | "overridesPort">;
  #isTaken = false;

  constructor(config: Pick<HookConfig, "port" | "overridesPort">) {
    this.#config = config;
  }

  /** The first server gets the copy's port, further ones any free port. @param requested undefined: the application named none */
  claim(requested: number | undefined): number {
    if (requested === 0 || (requested !== undefined && !this.#config.overridesPort)) {
      return requested;
    }
    const port = this.#isTaken ? 0 : this.#config.port;
    this.#isTaken = true;
    return port;
  }

  release(port: number): void {
    this.#isTaken &&= port !== this.#config.port;
  }
}

export function serverUrl({ isTls, host, port }: { isTls: boolean; host: string; port: number }): string {
  const name = WILDCARDS.includes(host) ? "localhost" : /^[^[].*:|^:/.test(host) ? `[${host}]` : host;
  return `${isTls ? "https" : "http"}://${name}:${port}`;
}
