// kvorum fault: injects and heals network, process and disk faults.
import { Command } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { examplesText } from "../input/options.ts";
import { createLinkFaultCommands } from "./link-faults.ts";
import { createNetworkFaultCommands } from "./network-faults.ts";
import { createProcessFaultCommands } from "./process-faults.ts";

export function createFaultCommand(context: CliContext): Command {
  const fault = new Command("fault")
    .description("inject and heal network, process and disk faults")
    .addHelpText(
      "after",
      examplesText(
        "kvorum fault partition asia-southeast1",
        "kvorum fault slow us-east4 europe-west3 --rtt 400",
        "kvorum fault kill us-east4-a",
        "kvorum fault heal",
      ),
    );
  const commands = [createLinkFaultCommands, createProcessFaultCommands, createNetworkFaultCommands];
  for (const command of commands.flatMap((create) => create(context))) {
    fault.addCommand(command);
  }
  return fault;
}
