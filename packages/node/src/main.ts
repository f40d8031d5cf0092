// The entry point of a process that runs one datacenter or several: settings, startup, signals and exit code.
import { once } from "node:events";
import { ERROR_CODES, KvorumError } from "@kvorum/base";
import { reserveLookupThreads } from "@kvorum/protocol";
import { CONTROL_DIRECTORY_VARIABLE, obeyControlFiles } from "@kvorum/runtime/platform";
import { destination, type Level, type Logger, pino } from "pino";
import { type NodeConfig, readConfig, USAGE } from "./config.ts";
import { flagsHelp } from "./config-help.ts";
import { STOP_MS_MAX } from "./limits.ts";
import { Supervisor } from "./supervise.ts";

/** Terminals, npm and container engines each forward signals, so duplicates within this many ms count as one. */
const SIGNAL_REPEAT_MS = 500;

/** For the launcher, which calls it after it has saved the code cache. */
export { tuneGarbageCollector } from "@kvorum/runtime";

/** Bytes buffered while the log cannot be written: a few thousand lines. Later lines are dropped. */
const UNWRITTEN_BYTES_MAX = 1024 * 1024;

const STOP_SIGNALS = ["SIGTERM", "SIGINT"] as const;

/** Stands between the flags of datacenters that share this process. */
const SEPARATOR = "--and";

interface Datacenter {
  readonly config: NodeConfig;
  readonly logger: Logger;
  readonly supervisor: Supervisor;
}

/**
 * Runs until SIGTERM, SIGINT or the exit of its parent command, then shuts down gracefully. A second signal exits
 * immediately. A failure prints one line on stderr and exits with its error's exit code (base/errors.ts).
 */
export async function main(args: readonly string[]): Promise<void> {
  if (args.includes("--help")) {
    process.stdout.write(`${USAGE}\n\n${flagsHelp()}`);
    return;
  }
  try {
    await run(splitFlags(args));
  } catch (error) {
    fail(error);
  }
}

function splitFlags(args: readonly string[]): readonly (readonly string[])[] {
  const end = args.indexOf(SEPARATOR);
  return end < 0 ? [args] : [args.slice(0, end), ...splitFlags(args.slice(end + 1))];
}

async function run(flagLists: readonly (readonly string[])[]): Promise<void> {
  const sharesProcess = flagLists.length > 1;
  const onFatal = (error: unknown): void => {
    logToAll(datacenters, "fatal", { err: error }, "exiting: no further writes can be acknowledged");
    fail(error);
  };
  const datacenters = flagLists.map((flags): Datacenter => {
    const configOf = (): NodeConfig => ({ ...readConfig(flags, process.env), sharesProcess });
    const config = configOf();
    reserveLookupThreads(config.peers.map(({ grpc }) => grpc.replace(/:\d+$/, "")));
    const logger = createLogger(config);
    return { config, logger, supervisor: new Supervisor({ readConfig: configOf, logger, onFatal }) };
  });
  // An uncaught error does not say which of several states to repair.
  const onUncaught = sharesProcess ? onFatal : (error: unknown): void => datacenters[0]?.supervisor.fail(error);
  process.on("uncaughtException", onUncaught);
  process.on("unhandledRejection", onUncaught);
  // Fires only if the process was started with an IPC channel.
  const launcherGone = once(process, "disconnect");
  await Promise.all(datacenters.map(({ supervisor, config }) => supervisor.start(config)));
  let stoppingSinceMs: number | null = null;
  const stopFor = (reason: string): void => {
    stoppingSinceMs = performance.now();
    void stop(datacenters, reason);
  };
  void launcherGone.then(() => {
    if (stoppingSinceMs === null) {
      stopFor("the command that started it has ended");
    }
  });
  const onSignal = (signal: string): void => {
    if (stoppingSinceMs === null) {
      stopFor(signal);
    } else if (performance.now() - stoppingSinceMs >= SIGNAL_REPEAT_MS) {
      logToAll(datacenters, "warn", { signal }, "exiting immediately; everything acknowledged is on disk");
      process.exit(ERROR_CODES.internal.exitCode);
    }
  };
  for (const signal of STOP_SIGNALS) {
    process.on(signal, onSignal);
  }
  const controlDirectory = process.env[CONTROL_DIRECTORY_VARIABLE];
  if (controlDirectory !== undefined) {
    obeyControlFiles(controlDirectory, () => onSignal("SIGTERM"));
  }
}

async function stop(datacenters: readonly Datacenter[], reason: string): Promise<void> {
  logToAll(datacenters, "info", { reason }, "stopping");
  setTimeout(() => {
    logToAll(
      datacenters,
      "error",
      { stopMsMax: STOP_MS_MAX },
      "shutdown timed out, exiting; everything acknowledged is on disk",
    );
    process.exit(ERROR_CODES.internal.exitCode);
  }, STOP_MS_MAX).unref();
  await Promise.all(datacenters.map(({ supervisor }) => supervisor.stop()));
  logToAll(datacenters, "info", {}, "stopped");
  process.exit(0);
}

/** For the events of the process. Each datacenter has its own log. */
function logToAll(datacenters: readonly Datacenter[], level: Level, details: object, message: string): void {
  for (const { logger } of datacenters) {
    logger[level](details, message);
  }
}

function fail(error: unknown): never {
  const { code, message } = KvorumError.from(error);
  process.stderr.write(`kvorum-node: ${code}: ${message}\n`);
  process.exit(ERROR_CODES[code].exitCode);
}

/** Writes are synchronous, so the last lines before a crash are not lost. A full log disk does not stop the node. */
function createLogger(config: NodeConfig): Logger {
  const stream = destination({ dest: config.logFile ?? 1, sync: true, mkdir: true, maxLength: UNWRITTEN_BYTES_MAX });
  // A failed write is retried with the next line, even if that line is dropped.
  stream.on("error", () => undefined);
  stream.on("drop", () => stream.write(""));
  return pino({ level: config.logLevel, base: { datacenter: config.datacenter, pid: process.pid } }, stream);
}
