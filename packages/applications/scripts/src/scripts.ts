// Imports a scenario script, and with it the modules that it imports itself, and creates its run.
import { mustExist } from "@kvorum/base";
import { HANDLE_ROUTER } from "@kvorum/host";
import type { ScriptsPort } from "@kvorum/scenario/internals";
import { loadFailure, ScriptHost, scriptContext } from "@kvorum/script-host";
import { ScriptRun } from "./script-run.ts";

export { hasLoadedPackages } from "@kvorum/script-host";

export const SCRIPTS: ScriptsPort = {
  async importScript(file, { mode, shownPath }) {
    // The queue listeners of an earlier import would otherwise take this run's messages.
    HANDLE_ROUTER.generation += 1;
    try {
      return await new ScriptHost(mode).import(file);
    } catch (thrown) {
      throw loadFailure(`${shownPath} cannot be loaded`, thrown);
    }
  },

  failingAsCheck: (play) => async (stage) => {
    const { fail } = mustExist(scriptContext.getStore(), "the task of a play").task;
    try {
      await play(stage);
    } catch (thrown) {
      fail(thrown);
    }
  },

  createRun: (options) => new ScriptRun(options),
};
