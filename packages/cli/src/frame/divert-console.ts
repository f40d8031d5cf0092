// Keeps what a script or its application logs from displacing a command's result. With --json, standard output has the document alone,
// so the console goes to standard error. Otherwise a command may show only its first lines, and keep all of it in a file.
import { Console } from "node:console";
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import { Writable } from "node:stream";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";
import { CONSOLE_LINES_SHOWN_MAX } from "../limits.ts";

interface ConsoleLog {
  /** It is created by the first line that is not shown. */
  readonly file: string;
  /** Per thread. */
  readonly linesShownMax: number;
}

interface LoggedConsole extends Disposable {
  readonly findFile: () => string | undefined;
  /** Shows the end of the log first, since an application that cannot start prints its reason there. */
  readonly rethrow: (error: unknown) => never;
}

type Diversion = "stderr" | ConsoleLog;

const DIVERSION = "kvorum.consoleDiversion";
const ORIGINAL_MEMBERS: ReadonlyMap<string, unknown> = new Map(Object.entries(console));

/** Diverts the console until the result is disposed. Workers that start meanwhile are diverted too, if they call `inheritDivertedConsole`. */
export function divertConsole(diversion: Diversion): Disposable {
  const before = globalThis.console;
  const diverted = diversion === "stderr" ? new Console(process.stderr) : createLoggingConsole(diversion);
  // Only the global console has members such as Console and timeStamp, and the methods that a script replaced while it loaded.
  const kept = Object.entries(before).filter(
    ([name, member]) => !(name in diverted) || member !== ORIGINAL_MEMBERS.get(name),
  );
  globalThis.console = Object.assign(diverted, Object.fromEntries(kept));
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
export function logConsole(log: ConsoleLog, { json }: { readonly json?: boolean }): LoggedConsole {
  ignoringDiskErrors(() => rmSync(log.file, { force: true }));
  const diverted = json ? undefined : divertConsole(log);
  const findFile = (): string | undefined => (existsSync(log.file) ? log.file : undefined);
  return {
    findFile,
    rethrow: (error) => {
      const text = findFile() === undefined ? "" : readFileSync(log.file, "utf8");
      process.stderr.write(
        text
          .split("\n")
          .slice(-CONSOLE_LINES_SHOWN_MAX - 1)
          .join("\n"),
      );
      throw error;
    },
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
