// Names the routes of a run with the rules of `kvorum dev`, which tell an identifier in a path by the keys that its request used.
//
// A path is named once, after the run, from its request with the most calls. So a request that a cache answered, or that failed before
// it reached its record, is in the same row as the others, and most calls never have their stack formatted.
import { readFileSync } from "node:fs";
import { bytesToHex } from "@kvorum/base";
import type { Key } from "@kvorum/keyspace";
import { fileOfFrame, findKey, KeyPatterns, routeOf } from "@kvorum/profile/patterns";
import type { RequestMeter } from "@kvorum/script-host";
import type { KvCall } from "@kvorum/sdk";

export type StartedCall = Parameters<RequestMeter["callStarted"]>;

interface KeyedCall {
  readonly method: KvCall["method"];
  readonly frames: readonly string[];
  readonly key: Key | null;
}

/** The paths that differ only in segments that look like identifiers. Mutable; written by RouteNames. */
export interface Path {
  /** With the method. The request that made `calls`. */
  name: string;
  calls: readonly KeyedCall[];
  /** A failed KV call has cut short all of its requests so far. */
  isCutShort: boolean;
}

export class RouteNames {
  readonly #isScriptLine: (frame: string) => boolean;
  readonly #paths = new Map<string, Path>();
  readonly #sources = new Map<string, readonly string[]>();

  constructor(isScriptLine: (frame: string) => boolean) {
    this.#isScriptLine = isScriptLine;
  }

  /** @param name such as `GET /notes/7` */
  pathOf(name: string): Path {
    const key = routeOf(name);
    return this.#paths.getOrInsertComputed(key, () => ({ name, calls: [], isCutShort: true }));
  }

  /** Takes a request of the path that has ended. */
  learn(
    path: Path,
    { name, calls, isCutShort }: Omit<Path, "calls"> & { readonly calls: readonly StartedCall[] },
  ): void {
    path.isCutShort &&= isCutShort;
    if (calls.length > path.calls.length) {
      path.name = name;
      path.calls = calls.map((call) => this.#keyed(call));
    }
  }

  /**
   * A path that was cut short may never have reached the key that marks its identifier. If the route of a complete request matches it,
   * it takes that one, or a bound on that route's failures would miss it.
   */
  routesByPath(): ReadonlyMap<Path, string> {
    const paths = [...this.#paths.values()];
    const patterns = new KeyPatterns();
    const patterned = ({ calls }: Path): Parameters<typeof routeOf>[1] =>
      calls.map((call) => ({ ...call, pattern: patterns.learn(call, call.key ?? []) }));
    // A first pass, so that the first path gets the same patterns as the last.
    paths.forEach(patterned);
    const readSource = (file: string): readonly string[] => this.#sources.get(file) ?? [];
    const named = paths.map((path) => ({ path, route: routeOf(path.name, patterned(path), readSource) }));
    const complete = new Set(named.flatMap(({ path, route }) => (path.isCutShort ? [] : route)));
    const withIds = [...complete].filter((route) => route.includes("/:id"));
    return new Map(
      named.map(({ path, route }) => [
        path,
        complete.has(route) ? route : (withIds.find((it) => matches(it, route)) ?? route),
      ]),
    );
  }

  #keyed([operation, call]: StartedCall): KeyedCall {
    // The script spells out the paths that it requests, which would make their identifiers look like fixed segments.
    const frames = call.frames().filter((frame) => !this.#isScriptLine(frame));
    for (const file of frames.map(fileOfFrame)) {
      this.#sources.set(file, this.#sources.get(file) ?? linesOf(file));
    }
    return { method: call.method, frames, key: firstKeyOf(operation) };
  }
}

function firstKeyOf(operation: StartedCall[0]): Key | null {
  if (operation.kind === "commit") {
    return findKey({ kind: "write", keys: operation.write.mutations.slice(0, 1).map(({ key }) => bytesToHex(key)) });
  }
  const [range] = operation.ranges;
  const requested = range === undefined ? null : { start: bytesToHex(range.start), end: bytesToHex(range.end) };
  return findKey({ kind: "read", requested });
}

function matches(route: string, name: string): boolean {
  const [pattern = [], segments = []] = [route, name].map((it) => it.split("/"));
  return pattern.length === segments.length && pattern.every((it, i) => it === ":id" || it === segments[i]);
}

function linesOf(file: string): readonly string[] {
  try {
    return readFileSync(file, "utf8").split("\n");
  } catch {
    return []; // such as the URL of a dependency
  }
}
