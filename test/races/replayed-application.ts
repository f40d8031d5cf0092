// Records an application's requests and searches them as `kvorum races` does, but in this process and without HTTP.
import { Buffer } from "node:buffer";
import type { EventEmitter } from "node:events";
import { parseClientId } from "@kvorum/base";
import type { RaceReport, SearchMessage, SearchRequest, SearchResult } from "@kvorum/explore/reports";
import type { Recording, SavedHttp } from "@kvorum/hook/recording";
import type { SentRequest } from "@kvorum/hook/replay";
import type { CallEvent } from "@kvorum/profile";
import { Kv, type KvParts } from "@kvorum/sdk";
import { RequestCapture } from "../../packages/client/hook/src/dev/request-capture.ts";
import { RequestRecorder } from "../../packages/client/hook/src/dev/request-recorder.ts";
import { Log } from "../../packages/simulation/explore/src/model/log.ts";
import { LEADER, Store } from "../../packages/simulation/explore/src/model/store.ts";
import { RequestReplayer } from "../../packages/simulation/explore/src/replay/request-replayer.ts";
import { ResumableSearch } from "../../packages/simulation/explore/src/replay/resumable-search.ts";
import { searchRecording } from "../../packages/simulation/explore/src/replay/search-recording.ts";
import { currentContext } from "../../packages/simulation/explore/src/run/run.ts";
import { catchUnhandled, followingParts, withRunner } from "../../packages/simulation/explore/src/run/runner.ts";
import { SessionRecorder } from "../../packages/tools/supervisor/src/dev/session-recorder.ts";
import { completeResult } from "../../packages/tools/supervisor/src/races/complete-result.ts";

/** A handler gets the request's body. It returns a status, or the body of a response with status 200. If it throws, the status is 500. */
export type Routes = Readonly<Record<string, (body: string) => Promise<unknown>>>;
/** Called at each start of the application. `send` stands for an outbound POST. */
export type Application = (kv: Kv, send: (target: string) => void) => Routes;

const PROGRAM = "main.ts";
const directory = process.cwd();

/** @param steps each a route's name, and optionally a space and a body */
export async function record(application: Application, steps: readonly string[]): Promise<Recording> {
  const startedAtMs = Date.now();
  const session = {
    command: [PROGRAM],
    region: "",
    setsPort: false,
    memoryPrefix: "",
    startedAtMs,
    roundTripTimes: [],
  };
  const recorder = new SessionRecorder(session, directory);
  const capture = new RequestCapture((it) => it.kind === "saved_changes" && recorder.addChanges(it.changes));
  const calls: CallEvent[] = [];
  // Unlike a cluster's, the versionstamp of this store's read does not sort after the commit that it saw.
  const observer = new RequestRecorder(
    (event) => event.kind === "request" || calls.push(event.kind === "read" ? { ...event, versionstamp: null } : event),
  );
  const store = new Store(new Log(), startedAtMs);
  const submitter: KvParts["submitter"] = {
    ...{ clientId: parseClientId("0".repeat(32)), connectedDatacenter: LEADER, wallNowMs: Date.now },
    ...{ pause: () => new Promise<void>(() => {}), close: () => {} },
    submit: async (operation) => {
      if (operation.kind === "queue") {
        return await new Promise(() => {}); // messages are delivered only in the replay
      }
      const outcome = store.execute(operation, () => undefined);
      capture.called(operation, outcome);
      return outcome;
    },
  };
  const routes = application(kvOf({ submitter, observer }), () => {});
  for (const [i, [name = "", text = ""]] of steps.map((step) => step.split(" ")).entries()) {
    const [route, before, body] = [`POST /${name}`, recorder.position, Buffer.from(text).toString("base64")];
    const http = { program: PROGRAM, method: "POST", path: `/${name}`, headers: [], body, fetches: [] };
    // A replay starts at this time, which must not precede the timestamps that earlier requests have stored.
    const atMs = Date.now() + i;
    const response = await observer.record("http", route, async () => {
      const result = await respond(routes, http);
      await new Promise(setImmediate); // for calls that the handler does not await
      return result;
    });
    recorder.addCalls(route, calls);
    recorder.addRequest({ ...http, route, before, status: Object(response).status, atMs }, calls.splice(0));
  }
  return await recorder.snapshot();
}

export async function replay(
  application: Application,
  recording: Recording,
  { isPairsOnly, ...options }: Partial<SearchRequest> & { readonly isPairsOnly?: boolean } = {},
): Promise<RaceReport & { readonly starts: number }> {
  const request = { accept: [], runs: 30, ...options };
  using _ = withoutRejectionListeners();
  catchUnhandled("unhandledRejection");
  const messages: SearchMessage[] = [];
  let starts = 0;
  for (let last = messages.at(-1); last?.kind !== "checks" || !last.isLast; last = messages.at(-1)) {
    starts++;
    const resumable = new ResumableSearch(last?.kind === "restart" ? last.checkpoint : undefined);
    using kv = kvOf(followingParts());
    const routes = application(kv, (target) => currentContext()?.run.sent.push(sentOf(target)));
    const servers = [{ send: (http: SavedHttp) => respond(routes, http) }];
    await withRunner((execute) => {
      const replayer = new RequestReplayer({
        ...{ execute, recording, resumable, onRun: () => {} },
        host: { targetsOf: () => servers, send: (server, http, sender) => server.send(http, sender) },
        takeRefusals: () => ({ ofActors: [], other: undefined }),
      });
      return searchRecording({
        ...{ ...request, recording, replayer, resumable, program: PROGRAM, cronJobs: () => [], onPairs: () => {} },
        tell: (message) => {
          messages.push(JSON.parse(JSON.stringify(message)));
          if (isPairsOnly && message.kind === "result") {
            resumable.beginPhase("checks", 0); // a phase keeps its first deadline
          }
        },
      });
    });
  }
  const { report, cases } = messages.findLast(({ kind }) => kind === "result") as SearchResult;
  const checks = Object.assign({}, ...messages.map((it) => it.kind === "checks" && it.checks));
  const result = completeResult({ directory, recording, request }, [{ report: { ...report, ...checks }, cases }]);
  return { ...result.report, starts };
}

export async function search(application: Application, steps: readonly string[]): ReturnType<typeof replay> {
  return await replay(application, await record(application, steps));
}

async function respond(routes: Routes, { path, body }: SavedHttp) {
  const handle = routes[path.slice(1)];
  const result = handle === undefined ? 404 : await handle(atob(body ?? "")).catch(() => 500);
  const [status, text] = typeof result === "number" ? [result, ""] : [200, JSON.stringify(result ?? null)];
  return { status, text, type: "application/json", location: null, cookies: [] };
}

function kvOf(parts: Pick<KvParts, "submitter" | "observer">): Kv {
  return new Kv({ ...parts, consistency: "strong", timeoutMs: 5_000 });
}

function sentOf(target: string): SentRequest {
  return { target: `POST ${target}`, query: {}, text: "", idempotencyKey: null };
}

/** The test runner's listeners would count as the application's. */
function withoutRejectionListeners(): Disposable {
  const emitter: EventEmitter = process;
  const saved = ["unhandledRejection", "uncaughtException"].map((event) => [event, emitter.listeners(event)] as const);
  for (const [event] of saved) {
    process.removeAllListeners(event);
  }
  const restore = (): void => {
    for (const [event, listeners] of saved) {
      process.removeAllListeners(event);
      for (const listener of listeners) {
        emitter.on(event, listener as () => void);
      }
    }
  };
  return { [Symbol.dispose]: restore };
}
