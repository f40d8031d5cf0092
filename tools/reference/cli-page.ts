// The reference of the command line, from its tree of commands.
import type { Argument, Command, Option } from "commander";
import { createCliContext } from "../../packages/cli/src/frame/cli-context.ts";
import { createProgram } from "../../packages/cli/src/program.ts";
import { anchorOf, capitalize, code, page, prose, table } from "./markdown.ts";

export function cliPage(): string {
  const program = createProgram(createCliContext(() => {}));
  const groups = [...Map.groupBy(subcommandsOf(program), (command) => command.helpGroup().replace(/:$/, ""))];
  const link = (command: Command): string => `[${command.name()}](#${anchorOf(nameOf(command))})`;
  return page("Command line", [
    "`kvorum COMMAND --help` prints the same information. A duration is written as `500ms` or `2s`; a default without " +
      "a unit is in milliseconds. See also [exit codes](errors.md#exit-codes) and " +
      "[environment variables](configuration.md#clients-and-the-command-line).",
    table(
      ["Group", "Commands"],
      groups.map(([heading, commands]) => [heading, commands.map(link).join(", ")]),
    ),
    ...groups.flatMap(([heading, commands]) => [`## ${heading}`, ...commands.flatMap(commandBlocks)]),
  ]);
}

function commandBlocks(command: Command): readonly string[] {
  const help = command.createHelp();
  const options = help.visibleOptions(command).filter(({ long }) => long !== "--help");
  return [
    `### ${nameOf(command)}`,
    `${prose(capitalize(command.description()))}.`,
    `\`\`\`\n${[help.commandUsage(command), trailerOf(command)].join("\n\n").trim()}\n\`\`\``,
    table(
      ["Argument or option", "Description"],
      [
        ...command.registeredArguments.map((argument: Argument) => [
          code(argument.name()),
          prose(help.argumentDescription(argument)),
        ]),
        ...options.map((option: Option) => [
          code(option.flags),
          prose(help.optionDescription(option)) + (option.mandatory ? " (required)" : ""),
        ]),
      ],
    ),
    ...subcommandsOf(command).flatMap(commandBlocks),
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
