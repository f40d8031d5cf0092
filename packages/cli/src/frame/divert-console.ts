// Keeps what a script or its application logs from displacing a command's result. With --json, standard output has the document alone,
// so the console goes to standard error. Otherwise a command may show only its first lines, and keep all of it in a file.
import { Console } from "node:console";
import { appendFileSync, existsSync, mkdirSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import { Writable } from "node:stream";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";

interface ConsoleLog {
  /** It is created by the first line that is not shown. */
  readonly file: string;
  /** Per thread. */
  readonly linesShownMax: number;
}

type Diversion = "stderr" | ConsoleLog;

const DIVERSION = "kvorum.consoleDiversion";

/** Diverts the console until the result is disposed. Workers that start meanwhile are diverted too, if they call `inheritDivertedConsole`. */
export function divertConsole(diversion: Diversion): Disposable {
  const before = globalThis.console;
  globalThis.console = diversion === "stderr" ? new Console(process.stderr) : createLoggingConsole(diversion);
  setEnvironmentData(DIVERSION, diversion);
  return {
    [Symbol.dispose]: () => {
      globalThis.console = before;
      setEnvironmentData(DIVERSION, undefined);
    },
  };
}

/** For a worker, which has a console of its own. */
export function inheritDivertedConsole(): void {
  const diversion = getEnvironmentData(DIVERSION) as Diversion | undefined;
  if (diversion !== undefined) {
    divertConsole(diversion);
  }
}

/** Replaces the log of an earlier command. With --json it changes nothing, since the console is diverted already. */
export function logConsole(
  log: ConsoleLog,
  { json }: { readonly json?: boolean },
): Disposable & { readonly findFile: () => string | undefined } {
  ignoringDiskErrors(() => rmSync(log.file, { force: true }));
  const diverted = json ? undefined : divertConsole(log);
  return {
    findFile: () => (existsSync(log.file) ? log.file : undefined),
    [Symbol.dispose]: () => diverted?.[Symbol.dispose](),
  };
}

/** It writes synchronously, so that a worker that is terminated loses nothing. */
function createLoggingConsole({ file, linesShownMax }: ConsoleLog): Console {
  let lines = 0;
  let unsaved = "";
  const streamTo = (shown: NodeJS.WriteStream): Writable =>
    new Writable({
      decodeStrings: false,
      write: (text: string, _, done) => {
        lines += text.split("\n").length - 1;
        unsaved += text;
        if (lines <= linesShownMax) {
          shown.write(text);
        } else {
          ignoringDiskErrors(() => {
            mkdirSync(dirname(file), { recursive: true });
            appendFileSync(file, unsaved);
          });
          unsaved = "";
        }
        done();
      },
    });
  return new Console(streamTo(process.stdout), streamTo(process.stderr));
}

/** The user's code must not fail for the log. The command reports the same error when it writes its results beside it. */
function ignoringDiskErrors(work: () => void): void {
  try {
    work();
  } catch {
    // See above.
  }
}
