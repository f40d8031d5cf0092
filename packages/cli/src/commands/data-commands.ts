// The data commands, both standalone and in a shell.
import type { Command } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { createAtomicCommand } from "./atomic.ts";
import { createDatabaseCommand } from "./database.ts";
import { createDeleteCommand } from "./delete.ts";
import { createGetCommand } from "./get.ts";
import { createListCommand } from "./list.ts";
import { createExtremumCommand, createSumCommand } from "./numbers.ts";
import { createEnqueueCommand, createListenCommand } from "./queue.ts";
import { createSetCommand } from "./set.ts";
import { createWatchCommand } from "./watch.ts";

export function createDataCommands(context: CliContext): readonly Command[] {
  return [
    createGetCommand(context),
    createSetCommand(context),
    createDeleteCommand(context),
    createListCommand(context),
    createSumCommand(context),
    createExtremumCommand(context, "min"),
    createExtremumCommand(context, "max"),
    createAtomicCommand(context),
    createWatchCommand(context),
    createEnqueueCommand(context),
    createListenCommand(context),
    createDatabaseCommand(context),
  ];
}
