// Tells a tool about the asynchronous work that an application starts in the real world, which virtual time would otherwise overtake.
import { createRequire } from "node:module";
import process from "node:process";
import type { Transform } from "node:stream";
import { promisify } from "node:util";
import { FILE_CHUNK_BYTES } from "./limits.ts";
import type { RealWork, RealWorkTracker } from "./real-work-tracker.ts";
import { type Intercept, type InterceptedCall, interceptCalls, replaceProperties } from "./replace-properties.ts";
import { interceptWorkers } from "./workers/intercept-workers.ts";

interface DenoFile {
  read(into: Uint8Array): Promise<number | null>;
  write(bytes: Uint8Array): Promise<number>;
  close(): void;
}

/** The tracker of the calling code for that kind of work; undefined if virtual time does not wait for it. */
export type FindTracker = (kind: RealWork["kind"]) => RealWorkTracker | undefined;

type Track = Intercept<RealWorkTracker>;

/** An import would fix the modules' named exports under Deno. */
const load = process.getBuiltinModule ?? createRequire(process.execPath);

/** These call back more than once or never, or take their function for another purpose. File streams call `read` and `write`. */
const NOT_A_REQUEST = /^[A-Z_]|Sync$|watch|Stream$|^constructor$/;
const CRYPTO_FUNCTIONS =
  /^(?:argon2|checkPrime|(?:de|en)capsulate|diffieHellman|generate.*|hkdf|pbkdf2|random(?:Bytes|Fill|Int)|scrypt|sign|verify)$/;
const ZLIB_FUNCTIONS = /^(?:(?:de|in)flate|gzip|g?unzip|brotli|zstd)/;

/** @param ended restores the functions */
export function interceptRealWork(find: FindTracker, ended: AbortSignal): void {
  const interceptFor = (kind: RealWork["kind"]): Track => interceptCalls(() => find(kind), ended);
  const intercept = interceptFor("local");
  const deno = "deno" in process.versions ? Reflect.get(globalThis, "Deno") : undefined;
  const replace = (
    kind: RealWork["kind"],
    target: object | undefined,
    isIncluded = (_: string): boolean => true,
  ): void => {
    for (const name of requestsOf(target).filter(isIncluded)) {
      const track = (tracker: RealWorkTracker, call: InterceptedCall): unknown =>
        trackCall(tracker, { name, kind }, call);
      const original = Object(target)[name];
      // util.promisify would call the function's own promise form, which cannot be replaced in place.
      if (promisify.custom in original) {
        const forms = { promised: original[promisify.custom] };
        interceptCalls(() => find(kind))(forms, "promised", track);
        replaceProperties(
          Object(target),
          {
            [name]: Object.assign(original.bind(target), { [promisify.custom]: forms.promised }),
          },
          ended,
        );
      }
      interceptFor(kind)(target, name, track);
    }
  };
  replace("computation", load("node:crypto"), (name) => CRYPTO_FUNCTIONS.test(name));
  replace("computation", load("node:zlib"), (name) => ZLIB_FUNCTIONS.test(name));
  replace("local", Reflect.get(globalThis, "WebAssembly"), (name) => /^(?:compile|instantiate)/.test(name));
  replace("local", Blob.prototype);
  replace("local", load("node:fs"));
  replace("local", load("node:fs/promises"));
  for (const target of deno === undefined ? [] : [deno, deno.FsFile.prototype]) {
    replace("local", target, (name) => `${name}Sync` in target);
  }
  if (deno !== undefined) {
    interceptFileStreams(deno.FsFile.prototype, () => find("local"), ended);
  }
  // The class of file handles is not exported.
  intercept(load("node:fs/promises"), "open", async (_, { real }) => {
    const handle = Object(await real());
    for (const name of new Set([...requestsOf(Object.getPrototypeOf(handle)), "close"])) {
      interceptCalls(() => find("local"))(handle, name, (own, call) => trackCall(own, { name, kind: "local" }, call));
    }
    return handle;
  });
  // jsdom has no crypto.subtle.
  for (const name of crypto.subtle ? requestsOf(Object.getPrototypeOf(crypto.subtle)) : []) {
    interceptFor("computation")(crypto.subtle, name, (tracker, { real }) =>
      tracker.track(
        { name: "crypto.subtle", kind: "computation" },
        tracker.outside(async () => await real()),
      ),
    );
  }
  interceptStreams(interceptFor("computation"));
  interceptFetch(interceptFor("fetch"));
  interceptWorkers(() => find("local"), ended);
  interceptMessages(intercept, deno);
  // A server that listens on localhost, as Fastify's does, looks up its addresses.
  intercept(load("node:dns"), "lookup", (tracker, call) =>
    call.values[0] === "localhost" ? trackCall(tracker, { name: "lookup", kind: "local" }, call) : call.real(),
  );
}

function requestsOf(target: object | undefined): readonly string[] {
  return Object.entries(Object.getOwnPropertyDescriptors(target ?? {})).flatMap(([name, { value, configurable }]) =>
    typeof value === "function" && configurable && !NOT_A_REQUEST.test(name) ? [name] : [],
  );
}

/** Of a function that takes a callback, or returns a promise or an asynchronous iterable. Any other result is passed on. */
function trackCall(tracker: RealWorkTracker, work: RealWork, { values, real }: InterceptedCall): unknown {
  const callback = values.at(-1);
  if (typeof callback === "function") {
    const { promise, resolve } = Promise.withResolvers<unknown[]>();
    const result = tracker.outside(() => real([...values.slice(0, -1), (...results: unknown[]) => resolve(results)]));
    void tracker.track(work, promise).then((results) => callback(...results));
    return result;
  }
  // The synchronous forms of these take the tool's random values.
  const result = work.name.startsWith("random") ? real() : tracker.outside(real);
  if (result instanceof Promise) {
    return tracker.track(work, result);
  }
  if (!(Symbol.asyncIterator in Object(result)) || !/^(?:stream|readDir|glob)$/.test(work.name)) {
    return result;
  }
  const items = trackItems(tracker, work, result as AsyncIterable<unknown>);
  return result instanceof ReadableStream ? byteStreamOf(items) : items;
}

async function* trackItems(tracker: RealWorkTracker, work: RealWork, items: AsyncIterable<unknown>): AsyncGenerator {
  yield* await tracker.track(
    work,
    tracker.outside(() => Array.fromAsync(items)),
  );
}

function byteStreamOf(chunks: AsyncGenerator): ReadableStream {
  return new ReadableStream({
    type: "bytes",
    async start(controller) {
      for await (const chunk of chunks) {
        // A byte stream takes over the buffer of a chunk, and refuses an empty one.
        const copy = new Uint8Array(chunk as Uint8Array);
        if (copy.length > 0) {
          controller.enqueue(copy);
        }
      }
      controller.close();
      controller.byobRequest?.respond(0);
    },
  });
}

/** Deno's own streams of a file bypass its methods. These use them, and close the file at their end as Deno's do. */
function interceptFileStreams(
  prototype: object,
  findTracker: () => RealWorkTracker | undefined,
  ended: AbortSignal,
): void {
  const streams = {
    readable: (file: DenoFile) =>
      new ReadableStream({
        type: "bytes",
        async pull(controller) {
          const chunk = new Uint8Array(FILE_CHUNK_BYTES);
          const length = await file.read(chunk);
          if (length !== null) {
            return controller.enqueue(chunk.subarray(0, length));
          }
          file.close();
          controller.close();
          controller.byobRequest?.respond(0);
        },
        cancel: () => file.close(),
      }),
    writable: (file: DenoFile) =>
      new WritableStream<Uint8Array>({
        async write(chunk) {
          for (let written = 0; written < chunk.length;) {
            written += await file.write(chunk.subarray(written));
          }
        },
        close: () => file.close(),
        abort: () => file.close(),
      }),
  };
  for (const [name, create] of Object.entries(streams)) {
    const original = Object.getOwnPropertyDescriptor(prototype, name) ?? {};
    ended.addEventListener("abort", () => Object.defineProperty(prototype, name, original));
    Object.defineProperty(prototype, name, {
      get(this: DenoFile): unknown {
        const value = findTracker() === undefined ? original.get?.call(this) : create(this);
        Object.defineProperty(this, name, { value });
        return value;
      },
    });
  }
}

/** The streams of node:zlib, which are also behind Node's CompressionStream, compute one chunk at a time in the thread pool. */
function interceptStreams(intercept: Track): void {
  let base: object | null = load("node:zlib").Gzip.prototype;
  while (base !== null && !Object.hasOwn(base, "_transform")) {
    base = Object.getPrototypeOf(base);
  }
  intercept(base ?? undefined, "_transform", (tracker, { self, values: [chunk, encoding, callback], real }) => {
    const stream = self as Transform;
    const { promise, resolve } = Promise.withResolvers<() => void>();
    // The output is held back until the chunk is done: its reader may wait for virtual time, which stands still until then.
    const outputs: unknown[] = [];
    stream.push = (output) => outputs.push(output) > 0;
    stream.destroy = (error) => {
      resolve(() => stream.destroy(error));
      return stream;
    };
    tracker.outside(() => real([chunk, encoding, () => resolve(callback as () => void)]));
    void tracker.track({ name: "a zlib stream", kind: "computation" }, promise).then((finish) => {
      Reflect.deleteProperty(stream, "push");
      Reflect.deleteProperty(stream, "destroy");
      for (const output of outputs) {
        stream.push(output);
      }
      finish();
    });
  });
}

/** The work includes the body, so that the application reads it from memory. */
function interceptFetch(intercept: Track): void {
  intercept(globalThis, "fetch", (tracker, { values: [target], real }) => {
    const isRemote = /^https?:/i.test(target instanceof Request ? target.url : String(target));
    const released = Promise.withResolvers<void>();
    const receive = async (): Promise<unknown> => {
      const response = await real();
      await readBodyAhead(response, released.promise);
      return response;
    };
    const work: RealWork = isRemote
      ? { name: "fetch", kind: "fetch", release: released.resolve }
      : { name: "fetch", kind: "local" };
    return tracker.track(work, tracker.outside(receive));
  });
}

/** Resolves when the body of a response is in memory, or when `released` does. */
export async function readBodyAhead(result: unknown, released: Promise<void>): Promise<void> {
  // A mock may return anything, such as an object with only `ok` and `json`.
  const response = result as Partial<Response> | undefined;
  const copy = response?.bodyUsed === false ? response.clone?.().body?.getReader?.() : undefined;
  // That ends the loop. The application gets the errors of a body when it reads it.
  released.then(() => copy?.cancel()).catch(() => {});
  while ((await copy?.read().catch(() => undefined))?.done === false) {}
}

function interceptMessages(intercept: Track, deno: Record<string, { prototype: object }> | undefined): void {
  const prototypeOf = (name: string): object | undefined => Reflect.get(globalThis, name)?.prototype;
  const senders: readonly (readonly [string, object | undefined, ...string[]])[] = [
    ["a socket", load("node:net").Socket.prototype, "connect", "write"],
    ["a socket", load("node:dgram").Socket.prototype, "send"],
    ["a socket", deno, "connect", "connectTls"],
    ["a WebSocket", prototypeOf("WebSocket"), "send"],
    ["an HTTP request", load("node:http").ClientRequest.prototype, "end"],
    ["a name lookup", load("node:dns"), "lookup", "resolve"],
    ["a name lookup", load("node:dns/promises"), "lookup", "resolve"],
    ["a name lookup", deno, "resolveDns"],
    ["a child process", load("node:child_process").ChildProcess.prototype, "spawn"],
    ["a child process", deno?.Command?.prototype, "spawn", "output"],
  ];
  for (const [description, target, ...names] of senders) {
    for (const name of names) {
      intercept(target, name, (tracker, { self, real }) => {
        if (self !== process.stdout && self !== process.stderr) {
          const isRequest = self instanceof load("node:http").ClientRequest;
          tracker.noteUntracked?.(description, isRequest ? () => self.destroyed : undefined);
        }
        return real();
      });
    }
  }
}
