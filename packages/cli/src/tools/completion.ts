// kvorum completion: scripts that complete kvorum's commands, options and scenarios in a shell.
import tab from "@bomb.sh/tab/commander";
import { knownScenarios } from "@kvorum/scenario/find";
import type { Command } from "commander";

/** Commands whose argument is a scenario. */
const PLAYERS = ["run", "fidelity", "scenario describe", "scenario check"];

/**
 * Adds `kvorum completion SHELL` and the hidden command that the scripts call. Call it after all other commands are
 * added.
 * @param directory the working directory
 */
export function addCompletionCommand(program: Command, directory: string): void {
  const { commands } = tab(program, { completionCommandName: "completion" });
  for (const name of PLAYERS) {
    commands.get(name)?.argument(
      "scenario",
      (complete) => {
        for (const scenario of knownScenarios(directory)) {
          complete(scenario, "");
        }
      },
      true,
    );
  }
}
