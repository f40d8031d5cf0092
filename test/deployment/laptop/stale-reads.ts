// What the clients of a run saw of stale reads. It needs only the order of their operations, so no clock or load affects it.
import { readFileSync } from "node:fs";

interface LogLine {
  readonly process: string;
  readonly type: "invoke" | "ok" | "fail" | "info";
  readonly f: string;
  readonly key?: string;
  readonly versionstamp?: string | null;
  readonly consistency?: string;
  readonly clientRegion?: string;
}

interface Operation {
  readonly request: LogLine;
  readonly response: LogLine;
  readonly startLine: number;
  readonly endLine: number;
}

/** The range of the stale ones among any `count` of a region's eventual reads, since the log has those of the warm-up too. */
export function boundStaleReads(logFile: string, region: string, count: number): { min: number; max: number } {
  const operations = readOperations(logFile).filter(({ request }) => !request.key?.includes("kvorum-probe"));
  const writes = operations.filter(({ request, response }) => request.f === "write" && response.type !== "fail");
  const reads = operations.filter(
    ({ request }) => request.f === "read" && request.consistency === "eventual" && request.clientRegion === region,
  );
  let certain = 0;
  let possible = 0;
  for (const { request, response, startLine, endLine } of reads) {
    const ofKey = writes.filter((it) => it.request.key === request.key);
    const unknown = ofKey.filter((it) => it.response.type === "info");
    const newer = ofKey.filter((it) => (it.response.versionstamp ?? "") > (response.versionstamp ?? ""));
    certain += Number(response.type === "ok" && newer.some((it) => it.endLine < startLine));
    possible += Number([...newer, ...unknown].some((it) => it.startLine < endLine));
  }
  return { min: certain - (reads.length - count), max: possible };
}

function readOperations(logFile: string): readonly Operation[] {
  const pending = new Map<string, Pick<Operation, "request" | "startLine">>();
  return readFileSync(logFile, "utf8")
    .trim()
    .split("\n")
    .flatMap((text, index) => {
      const line: LogLine = JSON.parse(text);
      if (line.type === "invoke") {
        pending.set(line.process, { request: line, startLine: index });
        return [];
      }
      const start = pending.get(line.process);
      return start ? [{ ...start, response: line, endLine: index }] : [];
    });
}
