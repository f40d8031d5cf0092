// The reference of the command line, from its tree of commands.
import type { Argument, Command } from "commander";
import { createCliContext } from "../../packages/cli/src/frame/cli-context.ts";
import { createProgram } from "../../packages/cli/src/program.ts";
import { anchorOf, capitalize, code, page, prose, table } from "./markdown.ts";

/** An option that this many commands share is described once, at the top of the page. */
const COMMON_OPTION_COMMANDS_MIN = 5;

type Row = readonly [name: string, description: string];

export function cliPage(): string {
  const program = createProgram(createCliContext(() => {}));
  const groups = [...Map.groupBy(subcommandsOf(program), (command) => command.helpGroup().replace(/:$/, ""))];
  const link = (command: Command): string => `[${command.name()}](#${anchorOf(nameOf(command))})`;
  const common = commonOptions(program);
  return page("Command line", [
    "`kvorum help --all` lists the commands, and `kvorum COMMAND --help` prints a command's section of this page. " +
      "Write a duration as `500ms` or `2s`. Where a default duration is shown without a unit, it is in milliseconds. " +
      "See also [exit codes](errors.md#exit-codes) and " +
      "[environment variables](configuration.md#clients-and-the-command-line).",
    table(
      ["Group", "Commands"],
      groups.map(([heading, commands]) => [heading, commands.map(link).join(", ")]),
    ),
    table(["Common option", "Description"], common),
    ...groups.flatMap(([heading, commands]) => [
      `## ${heading}`,
      ...commands.flatMap((command) => commandBlocks(command, common)),
    ]),
  ]);
}

function commonOptions(program: Command): readonly Row[] {
  const rowsBelow = (command: Command): readonly Row[] => [
    ...optionRows(command),
    ...subcommandsOf(command).flatMap(rowsBelow),
  ];
  const groups = [...Map.groupBy(rowsBelow(program), String).values()];
  return groups.flatMap((rows) => (rows.length >= COMMON_OPTION_COMMANDS_MIN ? rows.slice(0, 1) : []));
}

function optionRows(command: Command): readonly Row[] {
  const help = command.createHelp();
  return help
    .visibleOptions(command)
    .filter(({ long }) => long !== "--help")
    .map((option) => [
      code(option.flags),
      prose(help.optionDescription(option)) + (option.mandatory ? " (required)" : ""),
    ]);
}

function commandBlocks(command: Command, common: readonly Row[]): readonly string[] {
  const help = command.createHelp();
  const { shared = [], own = [] } = Object.groupBy(optionRows(command), (row) =>
    common.map(String).includes(String(row)) ? "shared" : "own",
  );
  return [
    `### ${nameOf(command)}`,
    `${prose(capitalize(command.description()))}.`,
    `\`\`\`\n${[help.commandUsage(command), trailerOf(command)].join("\n\n").trim()}\n\`\`\``,
    table(
      [command.registeredArguments.length > 0 ? "Argument or option" : "Option", "Description"],
      [
        ...command.registeredArguments.map((argument: Argument) => [
          code(argument.name()),
          prose(help.argumentDescription(argument)),
        ]),
        ...own,
      ],
    ),
    shared.length === 0 ? "" : `Common options: ${shared.map(([flags]) => flags.replace(/ <.*>/, "")).join(", ")}.`,
    ...subcommandsOf(command).flatMap((child) => commandBlocks(child, common)),
  ];
}

function subcommandsOf(command: Command): readonly Command[] {
  const visible = command.createHelp().visibleCommands(command);
  return visible.filter((child) => child.name() !== "help");
}

function nameOf(command: Command): string {
  return command.parent === null ? command.name() : `${nameOf(command.parent)} ${command.name()}`;
}

/** The examples and notes that `--help` prints after the options. */
function trailerOf(command: Command): string {
  let text = "";
  command.configureHelp({ formatHelp: () => "" }).configureOutput({
    writeOut: (part) => {
      text += part;
    },
  });
  command.outputHelp();
  return text.trim();
}
