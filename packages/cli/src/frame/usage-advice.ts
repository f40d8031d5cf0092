// Turns a usage error of Commander into one line.
import type { Command, CommanderError } from "commander";

export interface Usage {
  readonly program: Command;
  readonly argv: readonly string[];
}

/** Ends with the help of the innermost command that was named. */
export function describeUsageError(usage: Usage, { message }: CommanderError): string {
  const names = commandsNamed(usage).map((command) => command.name());
  const path = names.filter((name) => name !== "help");
  return `${message.replace(/^error: /, "").replace(/\n\((.*)\)$/, ". $1")} (see ${path.join(" ")} --help)`;
}

/** The program, then its command and subcommand. */
export function commandsNamed({ program, argv: [first, second] }: Usage): readonly Command[] {
  const command = program.commands.find((candidate) => candidate.name() === first);
  const child = command?.commands.find((candidate) => candidate.name() === second);
  return [program, command, child].filter((named) => named !== undefined);
}
