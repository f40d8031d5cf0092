// Starts the recorded command with the explorer behind its KV handles, and collects what its processes find.
import { addAbortListener } from "node:events";
import { mkdtempDisposableSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { KvorumError, mustExist } from "@kvorum/base";
import { findFreePorts } from "@kvorum/launchers";
import type { HookMessage, SupervisorMessage } from "@kvorum/preload/dev-protocol";
import {
  type Checkpoint,
  pairsOf,
  type RaceProgress,
  type ReplayHookConfig,
  type RequestChecks,
  type SearchMessage,
  type SearchResult,
  Secrets,
} from "@kvorum/races/reports";
import { PRELOAD_SUFFIX } from "@kvorum/sdk";
import { Copy } from "../application/application-copy.ts";
import { Databases } from "../application/databases.ts";
import { type HookConnection, HookServer } from "../application/hook-server.ts";
import { planInvocation } from "../application/invocation.ts";
import { readPreloadBundle, writePortTable, writePreload } from "../application/preload-files.ts";
import { completeResult, type RecordedApplication } from "./complete-result.ts";
import { RACES_LOAD_SILENCE_MS_MAX, RACES_STDERR_CHARS_MAX } from "./limits.ts";

/** After a file watcher reports that its program failed, the time that another program of the command has to connect. */
const RACES_WATCHER_GRACE_MS = 10_000;
/** The port of a replayed application, if it is free: far from the ports of a copy that runs at the same time. */
const REPLAY_PORT = 18_400;

export interface RecordingJob extends RecordedApplication {
  readonly signal: AbortSignal;
  readonly onProgress: (progress: RaceProgress) => void;
}

/** How far the search in one of the command's programs has come. */
interface ProgramSearch {
  checkpoint: Checkpoint;
  result?: SearchResult;
  checks?: RequestChecks;
  isDone?: boolean;
}

/** In place of a region, for a development server's own output directory. */
const COPY_NAME = "races";
/** What `deno --watch` and `node --watch` print, instead of exiting, when their program fails. */
const WATCHER_FAILURE = /Process failed\. Restarting on file change|^Failed running '/;

/** @throws KvorumError invalid_argument — the application does not start, or ends */
export async function searchRecording(job: RecordingJob): Promise<SearchResult> {
  const requests = job.request.skipsRaces ? job.recording.requests : pairsOf(job.recording).map(([first]) => first);
  const programs = new Set(requests.map(({ program }) => program));
  return completeResult(job, programs.size === 0 ? [] : await searchPrograms(job, programs));
}

/** Starts the command again for as long as one of its programs asks for that. */
async function searchPrograms(job: RecordingJob, programs: ReadonlySet<string>): Promise<readonly SearchResult[]> {
  const searches = new Map<string, ProgramSearch>(
    [...programs].map((program) => [program, { checkpoint: { results: {}, cases: [] } }]),
  );
  using temporary = mkdtempDisposableSync(join(tmpdir(), "kvorum-races-"));
  const bundle = await readPreloadBundle("replay-preload", temporary.path);
  while ([...searches.values()].some(({ isDone }) => !isDone)) {
    await new Replay(job, searches, mkdtempSync(join(temporary.path, "run-"))).run(bundle);
  }
  return [...searches.values()].flatMap(({ result, checks }) =>
    result === undefined ? [] : { ...result, report: { ...result.report, ...checks } },
  );
}

/** One start of the command. */
class Replay {
  readonly #job: RecordingJob;
  /** By program. */
  readonly #searches: ReadonlyMap<string, ProgramSearch>;
  /** The programs that have neither finished nor asked for a restart. */
  readonly #awaited: Map<string, ProgramSearch>;
  readonly #done = Promise.withResolvers<void>();
  readonly #directory: string;
  readonly #portTablePath: string;
  readonly #ports: Record<number, number> = {};
  readonly #databases: Databases;
  readonly #watchdog: NodeJS.Timeout;
  #watcherTimer: NodeJS.Timeout | undefined;
  #connections = 0;
  #exitCode: number | undefined;
  #output = "";
  /** Undefined until the search has begun. */
  #running: string | undefined;

  /** @param directory for its temporary files */
  constructor(job: RecordingJob, searches: ReadonlyMap<string, ProgramSearch>, directory: string) {
    this.#job = job;
    this.#searches = searches;
    this.#awaited = new Map([...searches].filter(([, { isDone }]) => !isDone));
    this.#directory = directory;
    this.#portTablePath = join(directory, "ports.json");
    this.#databases = new Databases(job.directory, () => {}, job.recording.memoryPrefix);
    const silence = `${RACES_LOAD_SILENCE_MS_MAX / 1_000} s`;
    const onSilence = (): void =>
      this.#fail(this.#running ? `did not yield for ${silence}` : `started no server in ${silence}`);
    this.#watchdog = setTimeout(onSilence, RACES_LOAD_SILENCE_MS_MAX);
    this.#done.promise.catch(() => {}); // it may fail before it is awaited
  }

  /** @param bundle of the hook */
  async run(bundle: string): Promise<void> {
    const { signal } = this.#job;
    await using opened = new AsyncDisposableStack();
    opened.defer(() => {
      clearTimeout(this.#watchdog);
      clearTimeout(this.#watcherTimer);
    });
    const server = opened.use(new HookServer((_, send) => this.#connect(send)));
    const { tree } = await this.#start(server, bundle);
    opened.defer(() => tree.stop());
    void tree.exitCode.then((code) => {
      this.#exitCode = code;
      this.#failIfGone();
    });
    signal.throwIfAborted();
    opened.use(addAbortListener(signal, () => this.#done.reject(signal.reason)));
    await this.#done.promise;
  }

  async #start(server: HookServer, bundle: string): Promise<Copy> {
    const { directory, recording, request } = this.#job;
    const invocation = planInvocation(recording.command, directory, ["127.0.0.1"]);
    const [port = 0] = await findFreePorts([REPLAY_PORT], "127.0.0.1");
    const nodeOptions = await writePreload<ReplayHookConfig>(bundle, {
      region: COPY_NAME,
      supervisorPort: await server.listen(),
      token: server.createToken(COPY_NAME),
      preloadPath: join(this.#directory, `${COPY_NAME}${PRELOAD_SUFFIX}`),
      // As a second copy: the application may be running as well.
      port,
      overridesPort: true,
      copyPorts: [0, port],
      runsCron: false,
      hasSeparateFrontend: invocation.hasSeparateFrontend,
      portTablePath: this.#portTablePath,
      search: request,
      checkpoints: Object.fromEntries([...this.#awaited].map(([program, { checkpoint }]) => [program, checkpoint])),
    });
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
    const { region, setsPort } = recording;
    return await Copy.start({ region, invocation, directory, port, setsPort, nodeOptions, output });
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
        searching !== undefined && this.#awaited.has(searching) ? this.#fail("ended") : this.#failIfGone();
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
    const search = this.#awaited.get(program);
    if (message.kind === "progress") {
      this.#running = message.progress.names.join(" + ");
      this.#job.onProgress(message.progress);
    } else if (message.kind === "error") {
      this.#abort(new KvorumError(message.code, message.message, { remedy: message.remedy }));
    } else if (search !== undefined && message.kind === "result") {
      search.result = { report: message.report, cases: message.cases };
    } else if (search !== undefined && message.kind === "checks") {
      search.checks = { ...search.checks, ...message.checks };
      search.isDone = message.isLast;
    } else if (search !== undefined && message.kind === "restart") {
      search.checkpoint = message.checkpoint;
    }
    if ((search?.isDone || message.kind === "restart") && this.#awaited.delete(program) && this.#awaited.size === 0) {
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

  /** Once the pairs have been searched, a failure only ends the checks of single requests, which must not change the exit code. */
  #abort(error: KvorumError): void {
    if ([...this.#searches.values()].some(({ result }) => result === undefined)) {
      this.#done.reject(error);
      return;
    }
    const warning = `the checks of single requests ended early: ${error.message.split("\n")[0]}`;
    for (const search of this.#awaited.values()) {
      const { report, cases } = mustExist(search.result, "a result");
      search.result = { report: { ...report, warnings: [...report.warnings, warning] }, cases };
      search.isDone = true;
    }
    this.#awaited.clear();
    this.#done.resolve();
  }
}
