// Finds the application's frames in the stack of a call. Uses the formatted stack, because that is where runtimes and test runners
// apply source maps.
import { isAbsolute, relative, sep } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { APPLICATION_FRAMES_MAX, CALL_SITE_FRAMES_MAX, CALL_SITES_CACHED_MAX } from "../limits.ts";

export interface StackContext {
  /** Whether a file is part of kvorum. */
  readonly isOwn: (path: string) => boolean;
  /** Paths below it are shown relative to it. */
  readonly workingDirectory: string;
}

/** `at name (place:line:column)` or `at place:line:column`. A place may itself contain spaces and parentheses. */
const FRAME = /^\s+at (?:async )?(?:.*? \((?<named>.+):(?<namedLine>\d+):\d+\)|(?<bare>.+):(?<bareLine>\d+):\d+)$/;
const RUNTIME = /^(?:node:|ext:|native$|eval at |<anonymous>)/;
const DEPENDENCY = /^https?:|[\\/](?:node_modules|deno[\\/]npm|vendor[\\/](?:jsr\.io|deno\.land))[\\/]/;
const OWN_FILE = /^(?<packages>.*[\\/]packages[\\/])(?:sdk[\\/]src|kvorum[\\/]dist)[\\/]/;

/** The preload of `kvorum dev` is a second copy of kvorum in the process. */
export const PRELOAD_SUFFIX = ".kvorum-preload.cjs";

const framesByStack = new Map<string, readonly string[]>();
const isApplicationByPlace = new Map<string, boolean>();
let context: StackContext | undefined;

/**
 * Captures the stack below `boundary`. Formatting costs ten times as much as capturing, so it is left to the returned function.
 */
export function captureFrames(boundary: (...parameters: never[]) => unknown): () => readonly string[] {
  const holder: { stack?: unknown } = {};
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = CALL_SITE_FRAMES_MAX;
  Error.captureStackTrace(holder, boundary);
  Error.stackTraceLimit = stackTraceLimit;
  return () => cachedFrames("deno" in process.versions ? formatRelevantFrames(holder) : String(holder.stack));
}

/** The innermost application frames, such as `src/cart.ts:42`; those of a dependency when the stack shows no others. */
export function applicationFrames(stack: string, { isOwn, workingDirectory }: StackContext): readonly string[] {
  const outside = parseStack(stack).filter(({ path }) => !isOwn(path));
  const application = outside.filter(({ path }) => !DEPENDENCY.test(path));
  const texts = (application.length > 0 ? application : outside).map(
    ({ path, line }) => `${displayPath(path, workingDirectory)}:${line}`,
  );
  return [...new Set(texts)].slice(0, APPLICATION_FRAMES_MAX);
}

/** Deno takes about 20 µs to format a frame, so only those that applicationFrames() can return are formatted. */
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
  const lines = new Set<string>();
  for (const site of sites) {
    // The script's name is cheap; the file name and line go through the source map.
    if (isApplication(site.getScriptNameOrSourceURL())) {
      const file = site.getFileName();
      if (
        isApplication(file) &&
        lines.add(`    at frame (${file}:${site.getLineNumber()}:0)`).size === APPLICATION_FRAMES_MAX
      ) {
        break;
      }
    }
  }
  return (lines.size > 0 ? [...lines] : sites.map((site) => `    at ${site}`)).join("\n");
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

function cachedFrames(stack: string): readonly string[] {
  let frames = framesByStack.get(stack);
  if (frames === undefined) {
    if (framesByStack.size >= CALL_SITES_CACHED_MAX) {
      framesByStack.clear();
    }
    context ??= processContext();
    frames = applicationFrames(stack, context);
    framesByStack.set(stack, frames);
  }
  return frames;
}

/** This file's location comes from a stack as well: a CommonJS bundle has no import.meta. */
function processContext(): StackContext {
  const file = parseStack(String(new Error("location").stack))[0]?.path ?? "";
  const prefix = OWN_FILE.exec(file)?.groups?.packages ?? file;
  return {
    isOwn: (path) => path.startsWith(prefix) || path.endsWith(PRELOAD_SUFFIX),
    workingDirectory: process.cwd(),
  };
}

function parseStack(stack: string): readonly { readonly path: string; readonly line: string }[] {
  return stack.split("\n").flatMap((text) => {
    const { named, namedLine, bare: place = named, bareLine: line = namedLine } = FRAME.exec(text)?.groups ?? {};
    return place === undefined || line === undefined || RUNTIME.test(place) ? [] : [{ path: pathOf(place), line }];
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
