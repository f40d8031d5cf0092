// With --json, standard output has the document alone. What a script or its application logs goes to standard error instead.
import { Console } from "node:console";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";

const IS_DIVERTED = "kvorum.isConsoleDiverted";

/** Diverts the console until the result is disposed. Workers that start meanwhile are diverted too, if they call `inheritDivertedConsole`. */
export function divertConsole(): Disposable {
  const before = globalThis.console;
  globalThis.console = new Console(process.stderr);
  setEnvironmentData(IS_DIVERTED, true);
  return {
    [Symbol.dispose]: () => {
      globalThis.console = before;
      setEnvironmentData(IS_DIVERTED, false);
    },
  };
}

/** For a worker, which has a console of its own. */
export function inheritDivertedConsole(): void {
  if (getEnvironmentData(IS_DIVERTED) === true) {
    divertConsole();
  }
}
