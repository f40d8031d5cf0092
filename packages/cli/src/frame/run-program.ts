// Parses the arguments and runs one command. The command reports its own result; usage errors are reported here.
import { KvorumError } from "@kvorum/base";
import { nearestName } from "@kvorum/wan";
import { type Command, CommanderError } from "commander";
import { type CliContext, createCliContext, type ExitCode } from "./cli-context.ts";
import { defaultToComposeCluster } from "./default-cluster.ts";
import { joinRegionList, resolveTopologyOption } from "./region-arguments.ts";
import { reportError } from "./run-command.ts";

/** What other tools call these commands. Spelling alone would suggest another one: `status` for `start`, `dev` for `del`. */
const SYNONYMS: Readonly<Record<string, readonly string[]>> = {
  up: ["start", "serve"],
  down: ["stop", "exit", "quit"],
  delete: ["del", "rm", "remove"],
  set: ["put"],
  list: ["ls", "scan", "keys"],
  export: ["dump"],
  failover: ["promote", "switchover"],
  fault: ["partition", "kill", "heal"],
};

/** Other tools have such a command. */
const LOG_WORDS: readonly string[] = ["log", "logs"];

/** Values that begin like an option. Commander recognizes only negative numbers. */
const NEGATIVE_VALUE = /^-(?:\d+n|Infinity|\d{6}-\S+Z)$/;

/** Runs one command with the context of this process. Never throws. */
export async function runMain(
  createProgram: (context: CliContext) => Command,
  argv: readonly string[],
): Promise<ExitCode> {
  let exitCode: ExitCode = 0;
  const setExitCode = (code: ExitCode): void => {
    exitCode = code;
  };
  const context = { ...createCliContext(setExitCode), argv };
  await runProgram(context, createProgram(context), argv);
  return exitCode;
}

/** Never throws: the exit code reports the outcome. */
export async function runProgram(context: CliContext, program: Command, argv: readonly string[]): Promise<void> {
  prepare(program, context);
  const unknown = unknownCommandOf(program, argv);
  if (unknown !== null) {
    reportError(context, { json: argv.includes("--json"), error: unknown });
    return;
  }
  const optionsEnd = argv.includes("--") ? argv.indexOf("--") : argv.length;
  const words = argv.map((word, i) => (i < optionsEnd && NEGATIVE_VALUE.test(word) ? ` ${word}` : word));
  program.hook("preAction", (_, command) => {
    resolveTopologyOption(context, command);
    defaultToComposeCluster(context, command);
  });
  try {
    await program.parseAsync(joinRegionList(words, mayHaveLaterArguments(program, argv)), { from: "user" });
  } catch (error) {
    reportUsageError(context, { program, argv, error });
  }
}

/** Makes Commander throw instead of exiting, and suppresses its error output. */
function prepare(command: Command, context: CliContext): void {
  command.exitOverride().configureOutput({
    writeOut: context.stdout.write,
    writeErr: context.stderr.write,
    outputError: () => {},
  });
  for (const child of command.commands) {
    prepare(child, context);
  }
}

/**
 * The cases that Commander answers badly: it knows no synonyms, and prints the full help for `kvorum help UNKNOWN`.
 */
function unknownCommandOf(program: Command, [first = "", topic]: readonly string[]): KvorumError | null {
  const names = [...program.commands.map((command) => command.name()), "help"];
  const hasAdvice = commandForSynonym(first) !== undefined || LOG_WORDS.includes(first);
  if (first !== "help" && !hasAdvice) {
    return null;
  }
  const name = first === "help" ? topic : first;
  return name === undefined || name.startsWith("-") || names.includes(name)
    ? null
    : new KvorumError("invalid_argument", `${describeUnknownCommand(name, names)} (see kvorum --help)`);
}

/** Suggests the one of `names` that was probably meant. A synonym of another command of kvorum gets its full name. */
export function describeUnknownCommand(name: string, names: readonly string[]): string {
  if (LOG_WORDS.includes(name)) {
    return `unknown command '${name}'; a node logs to DATACENTER/node.log in its cluster's directory, or to its container's output`;
  }
  const meant = commandForSynonym(name) ?? nearestName(name, names);
  const suggestion = meant === undefined ? "" : `; did you mean ${names.includes(meant) ? meant : `kvorum ${meant}`}?`;
  return `unknown command '${name}'${suggestion}`;
}

function commandForSynonym(name: string): string | undefined {
  return Object.keys(SYNONYMS).find((command) => SYNONYMS[command]?.includes(name));
}

interface UsageError {
  readonly program: Command;
  readonly argv: readonly string[];
  readonly error: unknown;
}

function reportUsageError(context: CliContext, { program, argv, error }: UsageError): void {
  if (error instanceof CommanderError && error.exitCode === 0) {
    // --help and --version have printed what they were asked for.
    return;
  }
  if (!(error instanceof CommanderError)) {
    reportError(context, { json: argv.includes("--json"), error: KvorumError.from(error) });
    return;
  }
  if (error.code === "commander.help") {
    // A command without arguments that needs some has printed its help.
    context.setExitCode(2);
    return;
  }
  const message = `${sentenceFrom(error.message)} (see ${helpFor(program, argv)})`;
  reportError(context, { json: argv.includes("--json"), error: new KvorumError("invalid_argument", message) });
}

/** Commander's message as one sentence. */
function sentenceFrom(message: string): string {
  return message
    .replace(/^error: /, "")
    .replace(/\n\(Did you mean (.*)\?\)$/, "; did you mean $1?")
    .replace(
      / is invalid( for argument '.*')?\. ([A-Z])?/,
      (_, where = "", letter = "") => ` is invalid${where}: ${letter.toLowerCase()}`,
    )
    .replace(/\.$/, "");
}

/** The help of the innermost command that was named. */
function helpFor(program: Command, argv: readonly string[]): string {
  return [...commandsNamed(program, argv).map((command) => command.name()), "--help"].join(" ");
}

/** False if the command has all its arguments before the first option. */
function mayHaveLaterArguments(program: Command, argv: readonly string[]): boolean {
  const commands = commandsNamed(program, argv);
  const given = argv.slice(commands.length - 1).findIndex((word) => word.startsWith("-"));
  return (commands.at(-1)?.registeredArguments ?? []).some(({ variadic }, i) => variadic || i >= given);
}

/** The program, then its command and subcommand. */
function commandsNamed(program: Command, [first, second]: readonly string[]): readonly Command[] {
  const command = program.commands.find((candidate) => candidate.name() === first);
  const child = command?.commands.find((candidate) => candidate.name() === second);
  return [program, command, child].filter((named) => named !== undefined);
}
