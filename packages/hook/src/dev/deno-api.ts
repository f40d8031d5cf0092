// The part of Deno's API that the hook uses or replaces.

export interface ServeOptions {
  readonly port?: number;
  readonly cert?: string;
  readonly path?: string;
  readonly handler?: ServeHandler;
}

export type ServeHandler = (request: Request, info: unknown) => Response | Promise<Response>;

interface HttpServer {
  readonly addr: { readonly hostname?: string; readonly port?: number };
  readonly finished: Promise<void>;
}

export interface DenoApi {
  serve(first?: ServeOptions | ServeHandler, second?: ServeHandler): HttpServer;
  cron?(name: string, ...rest: unknown[]): Promise<void>;
  readonly test?: { beforeEach?(callback: () => void): void };
  readonly permissions: { querySync(descriptor: object): { readonly state: string } };
}

/** Undefined in Node. */
export const deno: DenoApi | undefined = "deno" in process.versions ? Reflect.get(globalThis, "Deno") : undefined;

export function isPermitted(descriptor: { readonly name: string; host?: string; path?: string }): boolean {
  return deno === undefined || deno.permissions.querySync(descriptor).state === "granted";
}

/** Works for accessors too, which many of Deno's properties are. */
export function replaceProperty(target: object, name: string, value: unknown): void {
  Object.defineProperty(target, name, { value, configurable: true, writable: true });
}
