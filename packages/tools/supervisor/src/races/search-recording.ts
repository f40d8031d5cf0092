// Starts the recorded command with the explorer behind its KV handles, and collects what its processes find.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { KvorumError } from "@kvorum/base";
import { findFreePorts } from "@kvorum/cluster";
import {
  mergeRaceReports,
  mergeReads,
  pairsOf,
  type RaceProgress,
  type ReadResult,
  type ReplayHookConfig,
  type SearchMessage,
  type SearchRequest,
  type SearchResult,
  Secrets,
} from "@kvorum/explore/reports";
import type { HookMessage, SupervisorMessage } from "@kvorum/hook/dev-protocol";
import type { Recording } from "@kvorum/hook/recording";
import { PRELOAD_SUFFIX } from "@kvorum/sdk";
import { Copy } from "../application/application-copy.ts";
import { Databases } from "../application/databases.ts";
import { type HookConnection, HookServer } from "../application/hook-server.ts";
import { planInvocation } from "../application/invocation.ts";
import { readPreloadBundle, writePortTable, writePreload } from "../application/preload-files.ts";
import {
  RACES_LOAD_SILENCE_MS_MAX,
  RACES_STDERR_CHARS_MAX,
  RACES_TIME_MS_DEFAULT,
  RACES_WATCHER_GRACE_MS,
  REPLAY_PORT,
} from "./limits.ts";

export interface RecordingJob {
  readonly directory: string;
  readonly recording: Recording;
  readonly request: SearchRequest;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: RaceProgress) => void;
}

/** In place of a region, for a development server's own output directory. */
const COPY_NAME = "races";
/** What `deno --watch` and `node --watch` print, instead of exiting, when their program fails. */
const WATCHER_FAILURE = /Process failed\. Restarting on file change|^Failed running '/;

/** @throws KvorumError invalid_argument — the application does not start, or ends */
export async function searchRecording(job: RecordingJob): Promise<SearchResult> {
  const { recording, request } = job;
  const programs = new Set(pairsOf(recording).map(([{ program }]) => program));
  const results = programs.size === 0 ? [] : await new Replay(job, programs).run();
  const report = mergeRaceReports(
    results.map((result) => result.report),
    request.accept,
  );
  const hasWrites = recording.requests.some(({ writes }) => writes.length > 0);
  const idle = hasWrites ? "no recorded request uses the keys of a cron job" : "no recorded request wrote anything";
  const lacking = recording.requests.length === 0 ? "no recorded request made a KV call" : idle;
  const reads = withUnreplayedReads(recording, report.reads ?? [], programs.size === 0 && !hasWrites);
  const warnings = [...(programs.size === 0 ? [lacking] : []), ...recording.warnings, ...report.warnings];
  return { report: { requests: 0, ...report, reads, warnings }, cases: results.flatMap(({ cases }) => cases) };
}

/** A line that was also used outside the replay, as for a WebSocket message, cannot be called safe. */
function withUnreplayedReads(
  recording: Recording,
  reads: readonly ReadResult[],
  isReadOnly: boolean,
): readonly ReadResult[] {
  const secrets = new Secrets(recording);
  // Each process numbers the placeholders of secrets by itself.
  const comparable = (route: string): string => route.replace(/<hidden \d+>/g, "");
  const replayed = new Set(reads.flatMap(({ site, routes }) => routes.map((route) => `${site} ${comparable(route)}`)));
  const gaps = recording.strongReads.flatMap(({ site, route: recorded }) => {
    const route = recorded.startsWith("queue ") ? "queue" : secrets.hideIn(recorded);
    const ofRequest = isReadOnly ? "no recorded write to its keys" : `the replay of ${route} did not reach this line`;
    const reason = recording.requests.some((it) => it.route === recorded)
      ? ofRequest
      : `its use in ${route} was not replayed`;
    return replayed.has(`${site} ${comparable(route)}`)
      ? []
      : { site, routes: [route], result: "not-checked" as const, reason };
  });
  return mergeReads([...reads, ...gaps]);
}

class Replay {
  readonly #job: RecordingJob;
  /** Whose results are awaited. */
  readonly #programs: ReadonlySet<string>;
  readonly #results = new Map<string, SearchResult>();
  readonly #reads = new Map<string, readonly ReadResult[]>();
  readonly #done = Promise.withResolvers<void>();
  readonly #directory = mkdtempSync(join(tmpdir(), "kvorum-races-"));
  readonly #portTablePath = join(this.#directory, "ports.json");
  readonly #ports: Record<number, number> = {};
  readonly #databases: Databases;
  readonly #watchdog: NodeJS.Timeout;
  #watcherTimer: NodeJS.Timeout | undefined;
  #connections = 0;
  #exitCode: number | undefined;
  #output = "";
  /** Undefined until the search has begun. */
  #running: string | undefined;

  constructor(job: RecordingJob, programs: ReadonlySet<string>) {
    this.#job = job;
    this.#programs = programs;
    this.#databases = new Databases(job.directory, () => {}, job.recording.memoryPrefix);
    const silence = `${RACES_LOAD_SILENCE_MS_MAX / 1_000} s`;
    const onSilence = (): void =>
      this.#fail(this.#running ? `did not yield for ${silence}` : `started no server in ${silence}`);
    this.#watchdog = setTimeout(onSilence, RACES_LOAD_SILENCE_MS_MAX);
    this.#done.promise.catch(() => {}); // it may fail before it is awaited
  }

  async run(): Promise<readonly SearchResult[]> {
    const { signal } = this.#job;
    await using opened = new AsyncDisposableStack();
    opened.defer(() => {
      clearTimeout(this.#watchdog);
      clearTimeout(this.#watcherTimer);
      rmSync(this.#directory, { recursive: true, force: true });
    });
    const server = opened.use(new HookServer((_, send) => this.#connect(send)));
    const { tree } = await this.#start(server);
    opened.defer(() => tree.stop());
    void tree.exitCode.then((code) => {
      this.#exitCode = code;
      this.#failIfGone();
    });
    signal.throwIfAborted();
    signal.addEventListener("abort", () => this.#done.reject(signal.reason));
    await this.#done.promise;
    return [...this.#results].map(([program, { report, cases }]) => ({
      report: { ...report, reads: this.#reads.get(program) ?? [] },
      cases,
    }));
  }

  async #start(server: HookServer): Promise<Copy> {
    const { directory, recording, request } = this.#job;
    const invocation = planInvocation(recording.command, directory, ["127.0.0.1"]);
    const [port = 0] = await findFreePorts([REPLAY_PORT], "127.0.0.1");
    const nodeOptions = await writePreload<ReplayHookConfig>(
      await readPreloadBundle("replay-preload", this.#directory),
      {
        region: COPY_NAME,
        supervisorPort: await server.listen(),
        token: server.createToken(COPY_NAME),
        preloadPath: join(this.#directory, `${COPY_NAME}${PRELOAD_SUFFIX}`),
        // As a second copy: the application may be running as well.
        ...{ port, overridesPort: true, copyPorts: [0, port], runsCron: false },
        hasSeparateFrontend: invocation.hasSeparateFrontend,
        portTablePath: this.#portTablePath,
        search: { ...request, timeMs: request.timeMs ?? RACES_TIME_MS_DEFAULT },
      },
    );
    const output = (_: string, line: string): void => {
      const text = stripVTControlCharacters(line);
      this.#output = `${this.#output}${text}\n`.slice(-2 * RACES_STDERR_CHARS_MAX);
      if (WATCHER_FAILURE.test(text)) {
        this.#watcherTimer ??= setTimeout(() => {
          if (this.#connections === 0) {
            this.#fail("failed to start");
          }
        }, RACES_WATCHER_GRACE_MS);
      }
    };
    return await Copy.start({ region: recording.region, invocation, directory, port, nodeOptions, output });
  }

  #connect(send: (message: SupervisorMessage) => void): HookConnection {
    let searching: string | undefined;
    this.#connections++;
    return {
      handle: (message) => {
        searching = message.kind === "races" ? message.program : searching;
        this.#handle(message, send);
      },
      close: () => {
        this.#connections--;
        searching === undefined || this.#reads.has(searching) ? this.#failIfGone() : this.#fail("ended");
      },
    };
  }

  #handle(message: HookMessage, send: (message: SupervisorMessage) => void): void {
    if (message.kind === "open") {
      send({ kind: "opened", database: this.#databases.nameOf(COPY_NAME, message.store, message.database) });
    } else if (message.kind === "get_recording") {
      send({ kind: "recording", recording: this.#job.recording });
    } else if (message.kind === "listening") {
      this.#ports[message.namedPort ?? message.port] = message.port;
      writePortTable(this.#portTablePath, this.#ports);
    } else if (message.kind === "races") {
      this.#hear(message.program, message.message as SearchMessage);
    }
  }

  #hear(program: string, message: SearchMessage): void {
    this.#watchdog.refresh();
    if (message.kind === "progress") {
      this.#running = message.progress.names.join(" + ");
      this.#job.onProgress(message.progress);
    } else if (message.kind === "error") {
      this.#abort(new KvorumError(message.code, message.message, { remedy: message.remedy }));
    } else if (message.kind === "result") {
      this.#results.set(program, message);
    } else if (this.#reads.set(program, message.reads).size === this.#programs.size) {
      this.#done.resolve();
    }
  }

  /** A command that ends may leave its server running, as a test runner does. */
  #failIfGone(): void {
    if (this.#exitCode !== undefined && this.#connections === 0) {
      this.#fail(`ended with exit code ${this.#exitCode}`);
    }
  }

  #fail(what: string): void {
    const { recording } = this.#job;
    const secrets = new Secrets(recording);
    const output = secrets.hideIn(this.#output).slice(-RACES_STDERR_CHARS_MAX);
    const during = this.#running === undefined ? "" : `, in ${this.#running}`;
    const message = `races: ${secrets.hideIn(recording.command.join(" "))} ${what}${during}\n${output}`.trim();
    const remedy =
      "run this with the environment of kvorum dev; the application must start without a connection to anything but KV";
    this.#abort(new KvorumError("invalid_argument", message, { remedy }));
  }

  /** Once the pairs have been searched, a failure only leaves reads unchecked, which must not change the exit code. */
  #abort(error: KvorumError): void {
    if (this.#results.size < this.#programs.size) {
      this.#done.reject(error);
      return;
    }
    const warning = `the check of strong reads ended early: ${error.message.split("\n")[0]}`;
    for (const [program, { report, cases }] of this.#results) {
      this.#results.set(program, { report: { ...report, warnings: [...report.warnings, warning] }, cases });
    }
    this.#done.resolve();
  }
}
