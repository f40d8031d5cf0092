// Finds the application's frames in the stack of a call. Uses the formatted stack, because that is where runtimes and test runners
// apply source maps.
import { isAbsolute, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { APPLICATION_FRAMES_MAX, CALL_SITE_FRAMES_MAX, CALL_SITES_CACHED_MAX } from "../limits.ts";

export interface StackContext {
  /** Whether a file is part of kvorum. */
  readonly isOwn: (path: string) => boolean;
  /** Paths below it are shown relative to it. */
  readonly workingDirectory: string;
}

/** `at name (place:line:column)` or `at place:line:column`. A place may itself contain spaces and parentheses. */
const FRAME =
  /^\s+at (?:async )?(?:(?<callee>.*?) \((?<named>.+):(?<namedLine>\d+):\d+\)|(?<bare>.+):(?<bareLine>\d+):\d+)$/;
const RUNTIME = /^(?:node:|ext:|native$|eval at |<anonymous>)/;
/** Deno's cache may have any name. It keeps a package under `npm/REGISTRY/NAME/VERSION`, and a vendored one under `vendor/HOST`. */
const DEPENDENCY =
  /^https?:|[\\/](?:node_modules|npm(?:[\\/][^\\/]+){2,}[\\/]\d+\.\d+\.\d[^\\/]*|vendor[\\/][\w.-]+\.[a-z]+)[\\/]/;
/** The name of a package without its scope, in the path or URL of one of its files. */
const PACKAGE =
  /.*(?:node_modules|jsr\.io|deno\.land\/x|esm\.sh|npm[\\/][^\\/]+)[\\/](?:@[^\\/]+[\\/])?(?<name>[^\\/@]+)/;
const OWN_FILE = /^(?<packages>.*[\\/]packages[\\/])(?:client[\\/]sdk[\\/]src|kvorum[\\/]dist)[\\/]/;

/** The preload of `kvorum dev` is a second copy of kvorum in the process. Coverage tools leave out a file named like a test. */
export const PRELOAD_SUFFIX = ".kvorum-preload.test.cjs";

/** Under this global, `kvorum dev` provides a function that applies the source maps that the runtime does not apply to a stack. */
export const MAP_STACK: symbol = Symbol.for("kvorum.mapStack");

export interface CallSite {
  /** The innermost application frames, such as `src/cart.ts:42`; those of a dependency when the stack shows no others. */
  readonly frames: readonly string[];
  /** The dependency that the application called, such as `find` of `kvdex`. The method is empty if it has no name. */
  readonly library?: { readonly name: string; readonly method: string };
}

interface Frame {
  readonly path: string;
  readonly line: string;
  readonly callee: string;
}

const sitesByStack = new Map<string, CallSite>();
const isApplicationByPlace = new Map<string, boolean>();
let context: StackContext | undefined;

/**
 * Captures the stack below `boundary`. Formatting costs ten times as much as capturing, so it is left to the returned function.
 */
export function captureCallSite(boundary: (...parameters: never[]) => unknown): () => CallSite {
  const holder: { stack?: unknown } = {};
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = CALL_SITE_FRAMES_MAX;
  Error.captureStackTrace(holder, boundary);
  Error.stackTraceLimit = stackTraceLimit;
  let site: CallSite | undefined;
  return () => {
    site ??= callSiteOfStack("deno" in process.versions ? formatRelevantFrames(holder) : String(holder.stack));
    return site;
  };
}

/** Whether the innermost caller outside kvorum is the application's own code, and not a dependency. */
export function isCalledByApplication(): boolean {
  context ??= processContext();
  const { isOwn } = context;
  const caller = parseStack(String(new Error("caller").stack)).find(({ path }) => !isOwn(path));
  return caller !== undefined && !DEPENDENCY.test(caller.path);
}

/** Whether the frames of a CallSite are the application's. A stack loses them when a library does not await its own calls. */
export function isApplicationSite([frame]: readonly string[]): boolean {
  return frame !== undefined && !DEPENDENCY.test(frame) && !DEPENDENCY.test(`/${frame}`);
}

export function callSiteOf(stack: string, { isOwn, workingDirectory }: StackContext): CallSite {
  const outside = parseStack(stack).filter(({ path }) => !isOwn(path));
  const application = outside.filter(({ path }) => !DEPENDENCY.test(path));
  const texts = (application.length > 0 ? application : outside).map(
    ({ path, line }) => `${displayPath(path, workingDirectory)}:${line}`,
  );
  const frames = [...new Set(texts)].slice(0, APPLICATION_FRAMES_MAX);
  const called = application[0] && outside[outside.indexOf(application[0]) - 1];
  const name = called && PACKAGE.exec(called.path)?.groups?.name;
  return called && name ? { frames, library: { name, method: /[\w$]*$/.exec(called.callee)?.[0] ?? "" } } : { frames };
}

/** Deno takes about 20 µs to format a frame, so only those that callSiteOf() can return are formatted. */
function formatRelevantFrames(holder: { readonly stack?: unknown }): string {
  context ??= processContext();
  const { prepareStackTrace } = Error;
  Error.prepareStackTrace = formatCallSites;
  try {
    return String(holder.stack);
  } finally {
    Error.prepareStackTrace = prepareStackTrace;
  }
}

function formatCallSites(_: Error, sites: readonly NodeJS.CallSite[]): string {
  const lines = new Map<string, string>();
  let called = "";
  for (const [i, site] of sites.entries()) {
    // The script's name is cheap; the file name and line go through the source map.
    const script = site.getScriptNameOrSourceURL();
    const file = isApplication(script) ? (site.getFileName() ?? script) : null;
    if (isApplication(file)) {
      const previous = lines.size === 0 ? sites[i - 1] : undefined;
      called ||= DEPENDENCY.test(previous?.getScriptNameOrSourceURL() ?? "") ? `    at ${previous}` : "";
      const place = `${file}:${site.getLineNumber()}`;
      if (lines.set(place, `    at frame (${place}:${site.getColumnNumber()})`).size === APPLICATION_FRAMES_MAX) {
        break;
      }
    }
  }
  return (lines.size > 0 ? [called, ...lines.values()] : sites.map((site) => `    at ${site}`)).join("\n");
}

function isApplication(place: string | null | undefined): boolean {
  if (!place) {
    return false;
  }
  let result = isApplicationByPlace.get(place);
  if (result === undefined) {
    result = !RUNTIME.test(place) && !DEPENDENCY.test(place) && !context?.isOwn(pathOf(place));
    if (isApplicationByPlace.size < CALL_SITES_CACHED_MAX) {
      isApplicationByPlace.set(place, result);
    }
  }
  return result;
}

/** Of a formatted stack in this process, such as an error's. */
export function callSiteOfStack(generated: string): CallSite {
  const stack: string = Reflect.get(globalThis, MAP_STACK)?.(generated) ?? generated;
  let site = sitesByStack.get(stack);
  if (site === undefined) {
    if (sitesByStack.size >= CALL_SITES_CACHED_MAX) {
      sitesByStack.clear();
    }
    context ??= processContext();
    site = callSiteOf(stack, context);
    sitesByStack.set(stack, site);
  }
  return site;
}

/** This file's location comes from a stack as well: a CommonJS bundle has no import.meta. */
function processContext(): StackContext {
  const file = parseStack(String(new Error("location").stack))[0]?.path ?? "";
  const prefix = OWN_FILE.exec(file)?.groups?.packages ?? file;
  return {
    isOwn: (path) => path === file || path.startsWith(prefix) || path.endsWith(PRELOAD_SUFFIX),
    workingDirectory: process.cwd(),
  };
}

function parseStack(stack: string): readonly Frame[] {
  return stack.split("\n").flatMap((text) => {
    const groups = FRAME.exec(text)?.groups ?? {};
    const { callee = "", named, namedLine, bare: place = named, bareLine: line = namedLine } = groups;
    return place === undefined || line === undefined || RUNTIME.test(place)
      ? []
      : [{ path: pathOf(place), line, callee }];
  });
}

function pathOf(place: string): string {
  if (!place.startsWith("file:")) {
    return place;
  }
  try {
    return fileURLToPath(place);
  } catch {
    // Deno prints file URLs decoded, so a name with a percent sign is not a valid URL.
    return place.replace(/^file:\/\//, "");
  }
}

function displayPath(path: string, workingDirectory: string): string {
  if (!isAbsolute(path)) {
    return path;
  }
  const parts = relative(workingDirectory, path).split(sep);
  return parts[0] === ".." ? path : parts.join("/");
}
