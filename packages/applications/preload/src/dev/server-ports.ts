// Decides where the servers of one copy listen, so that the copies do not collide, and where a port that they named is found.
import { readFileSync } from "node:fs";
import { isPermitted } from "@kvorum/runtime";
import { FRONTEND_TOOLS, type HookConfig, type ListeningMessage, type PortTable } from "./protocol.ts";

const WILDCARDS = ["0.0.0.0", "::", "[::]"];
export const LOCAL_HOST: RegExp = /^(?:|localhost|127\.0\.0\.1|0\.0\.0\.0|\[?::1?\]?)$/;
const FRONTEND_PROGRAM = new RegExp(`[\\\\/](?:${FRONTEND_TOOLS})(?:[\\\\/@]|(?:\\.[cm]?js)?$)`);

interface BoundServer {
  readonly isTls: boolean;
  readonly host: string;
  readonly port: number;
}

export class ServerPorts {
  readonly #config: HookConfig;
  readonly #report: (message: ListeningMessage) => void;
  /** Of this process, which may connect before the supervisor has written the table. */
  readonly #own = new Map<number, number>();

  constructor(config: HookConfig, report: (message: ListeningMessage) => void) {
    this.#config = config;
    this.#report = report;
  }

  /** The ports to try in this order, while each is in use. @param named undefined: the application named none */
  candidates(named: number | undefined): readonly number[] {
    const { port, overridesPort, copyPorts } = this.#config;
    if (named === 0 || (named !== undefined && !overridesPort)) {
      return [named];
    }
    // A browser that calls an API at its usual port reaches the first copy.
    const keepsNamed = named !== undefined && port === copyPorts[0] && !copyPorts.includes(named);
    return [...(this.#isForBrowser ? [port] : []), ...(keepsNamed ? [named] : []), 0];
  }

  /** For a runtime that binds synchronously. */
  bind<T>(named: number | undefined, listen: (port: number) => T): T {
    const candidates = this.candidates(named);
    for (const port of candidates.slice(0, -1)) {
      try {
        return listen(port);
      } catch (error) {
        if (!(error instanceof Error && error.name === "AddrInUse")) {
          throw error;
        }
      }
    }
    return listen(candidates.at(-1) ?? 0);
  }

  announce(named: number | undefined, { isTls, host, port }: BoundServer): void {
    this.#own.set(named || port, port);
    const name = WILDCARDS.includes(host) ? "localhost" : /^[^[].*:|^:/.test(host) ? `[${host}]` : host;
    const url = `${isTls ? "https" : "http"}://${name}:${port}`;
    this.#report({ kind: "listening", url, port, namedPort: named || null, isForBrowser: this.#isForBrowser });
  }

  /** Where a connection of this copy goes instead; undefined: where it says. */
  redirect(host: string | undefined, port: number): number | undefined {
    const actual = LOCAL_HOST.test(host ?? "") ? (this.#own.get(port) ?? this.#readTable()[port]) : undefined;
    return actual === port ? undefined : actual;
  }

  /** Whether the address is that of one of this copy's servers, or of the supervisor. */
  isOwn(host: string | undefined, port: number): boolean {
    const isKnown = (): boolean => [...this.#own.values(), ...Object.values(this.#readTable())].includes(port);
    return LOCAL_HOST.test(host ?? "") && port > 0 && (port === this.#config.supervisorPort || isKnown());
  }

  get #isForBrowser(): boolean {
    return !this.#config.hasSeparateFrontend || FRONTEND_PROGRAM.test(process.argv[1] ?? "");
  }

  #readTable(): PortTable {
    const { portTablePath: path } = this.#config;
    try {
      return isPermitted({ name: "read", path }) ? JSON.parse(readFileSync(path, "utf8")) : {};
    } catch {
      return {}; // no server has started yet
    }
  }
}
