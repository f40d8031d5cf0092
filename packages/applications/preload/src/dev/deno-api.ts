// The part of Deno's API that the hook uses or replaces.
import { replaceProperties } from "@kvorum/host/replace-properties";

export interface ServeOptions {
  readonly port?: number;
  readonly hostname?: string | null;
  readonly cert?: string;
  readonly path?: string;
  readonly handler?: ServeHandler;
}

/** `completed` settles when the last byte of the response is sent, or the client is gone. */
export type ServeHandler = (
  request: Request,
  info: { readonly completed: Promise<void> },
) => Response | Promise<Response>;

export interface Listener {
  readonly addr: { readonly hostname?: string; readonly port?: number };
}

export interface RequestEventOfConnection {
  readonly request: Request;
  respondWith(response: Response | Promise<Response>): Promise<void>;
}

export interface DenoApi {
  serve(first?: ServeOptions | ServeHandler, second?: ServeHandler): Listener;
  listen(options: ServeOptions): Listener;
  listenTls(options: ServeOptions): Listener;
  serveHttp?(connection: unknown): { nextRequest(): Promise<RequestEventOfConnection | null> };
  upgradeWebSocket(request: Request, options?: unknown): { readonly socket: EventTarget };
  watchFs(...parameters: unknown[]): { next(): Promise<IteratorResult<{ readonly paths: readonly string[] }>> };
  cron?(name: string, ...rest: unknown[]): Promise<void>;
  readonly test?: { beforeEach?(callback: () => void): void };
}

/** Undefined in Node. */
export const deno: DenoApi | undefined = "deno" in process.versions ? Reflect.get(globalThis, "Deno") : undefined;

/** Identifies a thread of the application in another run of the same command. */
export function programName(): string {
  return (process.argv[1] ?? "").split(/[\\/]/).at(-1) ?? "";
}

/** Changes the arguments of a function or a class, and nothing else about it. */
export function mapArguments(target: object, name: string, map: (parameters: unknown[]) => unknown[]): void {
  const handler: ProxyHandler<() => unknown> = {
    apply: (native, self, parameters) => Reflect.apply(native, self, map(parameters)),
    construct: (native, parameters, subclass) => Reflect.construct(native, map(parameters), subclass),
  };
  replaceProperties(target, { [name]: new Proxy(Reflect.get(target, name), handler) });
}
