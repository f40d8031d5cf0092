// The reference of the command line, from its tree of commands.
import type { Command } from "commander";
import { createCliContext } from "../../packages/cli/src/frame/cli-context.ts";
import { TOPOLOGY_HELP } from "../../packages/cli/src/input/options.ts";
import { createProgram } from "../../packages/cli/src/program.ts";
import { anchorOf, capitalize, code, findRepeatedRows, includesRow, page, prose, type Row, table } from "./markdown.ts";

/** Several commands add their own words to the help of `--topology`. The page has that help once, among the common options. */
const TOPOLOGY_LINK = "a [topology](#common-arguments-and-options)";

export function cliPage(): string {
  const groups = [...Map.groupBy(subcommandsOf(program), (command) => command.helpGroup().replace(/:$/, ""))];
  const link = (command: Command): string => `[${command.name()}](#${anchorOf(nameOf(command))})`;
  const commands = commandsBelow(program);
  const common = findRepeatedRows(commands.flatMap(rowsOf));
  const withoutJson = commands.filter(
    (command) => command.commands.length === 0 && !command.options.some(({ long }) => long === "--json"),
  );
  return page("Command line", [
    "`kvorum help --all` lists the commands, and `kvorum COMMAND --help` has more examples and notes. " +
      "Write a duration as `500ms` or `2s`. A plain number is in milliseconds. " +
      "See also [exit codes](errors.md#exit-codes) and " +
      "[environment variables](configuration.md#clients-and-the-command-line).",
    table(
      ["Group", "Commands"],
      groups.map(([heading, members]) => [heading, members.map(link).join(", ")]),
    ),
    "## Common arguments and options",
    `Every command except ${withoutJson.map(link).join(" and ")} takes \`--json\`. A command's section says which of the other options it takes, and may give one another meaning.`,
    table(["Argument or option", "Description"], common.toSorted()),
    ...groups.flatMap(([heading, members]) => [
      `## ${heading}`,
      ...members.flatMap((member) => [member, ...commandsBelow(member)]).flatMap((it) => commandBlocks(it, common)),
    ]),
  ]);
}

const program = await createProgram(createCliContext(() => {}));

function rowsOf(command: Command): readonly Row[] {
  const help = command.createHelp();
  return [
    ...command.registeredArguments.map(
      (it): Row => [code(it.required ? `<${it.name()}>` : `[${it.name()}]`), prose(help.argumentDescription(it))],
    ),
    ...help
      .visibleOptions(command)
      .filter(({ long }) => long !== "--help")
      .map((it): Row => [code(it.flags), prose(help.optionDescription(it)) + (it.mandatory ? " (required)" : "")]),
  ];
}

function commandBlocks(command: Command, common: readonly Row[]): readonly string[] {
  const own = rowsOf(command)
    .filter((row) => !includesRow(common, row))
    .map(([name, ...cells]): Row => [name, ...cells.map((cell) => cell.replace(TOPOLOGY_HELP, TOPOLOGY_LINK))]);
  const inherited = command.parent === null ? [] : flagsOfAll(subcommandsOf(command.parent), common);
  const listed = (subject: string, commands: readonly Command[]): string => {
    const flags = flagsOfAll(commands, common).filter((flag) => !inherited.includes(flag));
    return flags.length === 0 ? "" : `${subject} ${flags.map(code).join(", ")}.`;
  };
  // The heading is the usage of a command without arguments.
  const usage = command.registeredArguments.length === 0 ? "" : command.createHelp().commandUsage(command);
  const text = [usage.replace(" [options]", ""), examplesOf(command).join("\n")].join("\n\n").trim();
  return [
    `### ${nameOf(command)}`,
    `${prose(capitalize(command.description()))}.`,
    text === "" || text === `$ ${nameOf(command)}` ? "" : `\`\`\`\n${text}\n\`\`\``,
    table([own.every(([name]) => name.startsWith("`-")) ? "Option" : "Argument or option", "Description"], own),
    listed("Also takes", [command]),
    listed("Its subcommands take", subcommandsOf(command)),
  ];
}

/** The common options that all these commands take. The page mentions `--json` only at its top. */
function flagsOfAll(commands: readonly Command[], common: readonly Row[]): readonly string[] {
  return common
    .filter((row) => commands.length > 0 && commands.every((command) => includesRow(rowsOf(command), row)))
    .flatMap(([name]) => name.match(/--[\w-]+/)?.[0] ?? [])
    .filter((flag) => flag !== "--json");
}

function commandsBelow(command: Command): readonly Command[] {
  return subcommandsOf(command).flatMap((child) => [child, ...commandsBelow(child)]);
}

function subcommandsOf(command: Command): readonly Command[] {
  const visible = command.createHelp().visibleCommands(command);
  return visible.filter((child) => child.name() !== "help");
}

function nameOf(command: Command): string {
  return command.parent === null ? command.name() : `${nameOf(command.parent)} ${command.name()}`;
}

/** The first example that `--help` prints. A group keeps them all, because they show how its subcommands combine. */
function examplesOf(command: Command): readonly string[] {
  let text = "";
  command.configureHelp({ formatHelp: () => "" }).configureOutput({
    writeOut: (part) => {
      text += part;
    },
  });
  command.outputHelp();
  const examples = text.match(/(?<=^ {2})\$ .*/gm) ?? [];
  return command.commands.length > 0 ? examples : examples.slice(0, 1);
}
