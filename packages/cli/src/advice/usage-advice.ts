// Turns a usage error into one sentence that says how to continue.
import { nearestName, shellWord } from "@kvorum/base";
import { COMPOSE_FILE_NAME } from "@kvorum/launchers";
import type { Command, CommanderError } from "commander";
import { COMMAND_HABITS, COMMAND_SYNONYMS, COMPOSE_HABITS } from "./command-habits.ts";
import {
  ADDRESS_ADVICE,
  ARGUMENT_HABITS,
  EXCESS_ADVICE,
  MISSING_ADVICE,
  OPTION_HABITS,
  type OptionHabit,
  WATCH_LOOP,
} from "./option-habits.ts";

export interface Usage {
  readonly program: Command;
  readonly argv: readonly string[];
}

/** Two edits of a shorter word give other words: `set` from `reset`, `--detach` from `--attach`. */
const TWO_TYPOS_LETTERS_MIN = 7;

/** Replacing a letter of so short a word gives another word: `up` from `cp`. */
const SHORT_WORD_LETTERS_MAX = 2;

const COMMON_FLAGS: readonly string[] = ["--help", "--version"];

const SCENARIO_FILE = /\.(?:m?[jt]s|ya?ml)$/;

/** Ends with the help of the innermost command that was named. */
export function describeUsageError(usage: Usage, error: CommanderError): string {
  const path = commandsNamed(usage).map((command) => command.name());
  return `${findAdvice(usage, error) ?? sentenceFrom(error.message)} (see ${path.join(" ")} --help)`;
}

export function describeUnknownCommand(name: string, names: readonly string[]): string {
  const advice = findCommandAdvice(name, names);
  return `unknown command '${name}'${advice === undefined ? "" : `; ${advice}`}`;
}

/** The mistakes that Commander accepts: it would print the overview, or take a command for keys. */
export function findUnnoticedMistake(
  { program, argv }: Usage,
  [afterOptions = ""]: readonly string[],
): string | undefined {
  const [first, topic] = argv;
  const names = [...namesIn(program), "help"];
  if (first === "help" && topic !== undefined && !topic.startsWith("-") && !names.includes(topic)) {
    return `${describeUnknownCommand(topic, names)} (see kvorum --help)`;
  }
  if (first === "watch" && /^[\w./]/.test(afterOptions)) {
    return `watch runs no command; ${WATCH_LOOP} (see kvorum watch --help)`;
  }
  const [, host = "", next] = argv.includes("-h") ? argv.slice(argv.indexOf("-h")) : [];
  return next === "-p" || /^(?:localhost|\d+(?:\.\d+){3})$/.test(host)
    ? `-h means --help, and takes no host; ${ADDRESS_ADVICE} (see kvorum --help)`
    : undefined;
}

/** The program, then its command and subcommand. */
export function commandsNamed({ program, argv: [first, second] }: Usage): readonly Command[] {
  const command = program.commands.find((candidate) => candidate.name() === first);
  const child = command?.commands.find((candidate) => candidate.name() === second);
  return [program, command, child].filter((named) => named !== undefined);
}

function findAdvice(usage: Usage, { code, message }: CommanderError): string | undefined {
  const { program, argv } = usage;
  const command = commandsNamed(usage).at(-1) ?? program;
  const [, quoted = ""] = /'(.*?)'/s.exec(message) ?? [];
  if (code === "commander.unknownCommand" && command === program) {
    const advice = findCommandAdvice(quoted, namesIn(program));
    return advice && `unknown command '${quoted}'; ${advice}`;
  }
  // compose has an action of its own, so Commander takes an unknown subcommand for an argument, and reports its options first.
  if (pathOf(command) === "compose" && /^\w/.test(argv[1] ?? "")) {
    return describeUnknownCompose(command, argv[1] ?? "", argv);
  }
  if (code === "commander.unknownCommand") {
    const names = namesIn(command);
    const choices = `${command.name()} is to ${command.description()}, and takes ${names.join(", ")}`;
    return `unknown command '${quoted}'; ${suggestName(quoted, names) ?? choices}`;
  }
  if (code === "commander.missingArgument") {
    const advice = MISSING_ADVICE[quoted];
    return advice && `${sentenceFrom(message)}; ${advice}`;
  }
  if (code === "commander.excessArguments") {
    return describeExcess(command, argv);
  }
  if (code !== "commander.unknownOption") {
    return undefined;
  }
  if (/\s/.test(quoted.replace(/=.*/s, ""))) {
    return `'${quoted.replace(/\s*\n.*/s, "…")}' is read as an option, because it begins with -; an argument like that goes after --`;
  }
  const flag = quoted.replace(/=.*/s, "");
  const advice =
    command === program
      ? findLeadingOptionAdvice(usage, flag)
      : (findHabit(OPTION_HABITS, command, [flag]) ?? adviseOnOptions(command, flag, argv));
  return advice && `unknown option '${flag}'; ${advice}`;
}

/** Suggests the one of `names` that was probably meant. A synonym of another command of kvorum gets its full name. */
function findCommandAdvice(name: string, names: readonly string[]): string | undefined {
  const word = name.toLowerCase();
  const meant = SCENARIO_FILE.test(word)
    ? `run ${shellWord(name)}`
    : Object.keys(COMMAND_SYNONYMS).find((it) => COMMAND_SYNONYMS[it]?.includes(word));
  return (
    COMMAND_HABITS.find(({ typed }) => typed.includes(word))?.advice ??
    (meant && `did you mean ${names.includes(meant) ? meant : `kvorum ${meant}`}?`) ??
    suggestName(word, names)
  );
}

/** Suggests every name of which `typed` is a typo, an abbreviation or a longer form, such as --data-dir of --data. */
function suggestName(typed: string, names: readonly string[]): string | undefined {
  const letters = typed.replace(/^-+/, "").length;
  const isShort = letters <= SHORT_WORD_LETTERS_MAX;
  const typosMax = letters < TWO_TYPOS_LETTERS_MIN ? 1 : 2;
  const isTypo = (name: string): boolean =>
    (!isShort || name.length > typed.length || isAnagram(name, typed)) && nearestName(typed, [name], typosMax) === name;
  const meant = names.filter(
    (name) => isTypo(name) || (!isShort && name.startsWith(typed)) || typed.startsWith(`${name}-`),
  );
  return meant.length === 0 ? undefined : `did you mean ${meant.join(" or ")}?`;
}

function isAnagram(one: string, other: string): boolean {
  return [...one].sort().join("") === [...other].sort().join("");
}

function describeExcess(command: Command, argv: readonly string[]): string | undefined {
  const excess = command.args.slice(command.registeredArguments.length);
  const [first = ""] = excess;
  if (pathOf(command) === "compose") {
    return describeUnknownCompose(command, first, argv);
  }
  const words = excess.map((word) => word.toLowerCase());
  const advice = findHabit(ARGUMENT_HABITS, command, words) ?? EXCESS_ADVICE[pathOf(command)];
  return advice && `too many arguments for '${command.name()}', from '${first}' on; ${advice}`;
}

function describeUnknownCompose(compose: Command, name: string, argv: readonly string[]): string {
  const advice =
    COMPOSE_HABITS.find(({ typed }) => typed.includes(name))?.advice ??
    suggestName(name, namesIn(compose)) ??
    adviseDocker(argv);
  return `unknown command '${name}'; ${advice}`;
}

function findHabit(habits: readonly OptionHabit[], command: Command, words: readonly string[]): string | undefined {
  const applies = (where: string | undefined): boolean =>
    where === undefined || `${pathOf(command)} `.startsWith(`${where} `) || hasOption(command, where);
  return habits.find(({ where, typed }) => words.some((word) => typed.includes(word)) && applies(where))?.advice;
}

/** For an option in front of its command. */
function findLeadingOptionAdvice({ program, argv }: Usage, flag: string): string | undefined {
  const start = argv.findIndex((word) => namesIn(program).includes(word));
  if (start === -1) {
    const habit = OPTION_HABITS.find(({ where, typed }) => (where?.startsWith("--") ?? true) && typed.includes(flag));
    return flag === "-v" ? "did you mean --version?" : (habit?.advice ?? suggestName(flag, COMMON_FLAGS));
  }
  const command = commandsNamed({ program, argv: argv.slice(start) }).at(-1) ?? program;
  if (!hasOption(command, flag)) {
    return findHabit(OPTION_HABITS, command, [flag]) ?? adviseOnOptions(command, flag, argv.slice(start));
  }
  const end = argv.includes("--") ? argv.indexOf("--") : argv.length;
  const words = [...argv.slice(start, end), ...argv.slice(0, start), ...argv.slice(end)];
  return `options follow the command: kvorum ${words.map(shellWord).join(" ")}`;
}

/** Docker's own `up` and `down` would skip kvorum's checks, and act on the user's containers too. */
function adviseOnOptions(command: Command, flag: string, argv: readonly string[]): string | undefined {
  const flags = command.options.flatMap(({ long, hidden }) => (hidden ? [] : (long ?? [])));
  const suggestion = suggestName(flag, [...flags, ...COMMON_FLAGS]);
  if (["compose logs", "compose ps"].includes(pathOf(command))) {
    return suggestion ?? adviseDocker(argv);
  }
  return suggestion ?? (flags.length === 0 ? undefined : `${pathOf(command)} takes ${flags.join(", ")}`);
}

function adviseDocker([, ...words]: readonly string[]): string {
  return `for Docker's own, run this after kvorum compose up: docker compose -f ${COMPOSE_FILE_NAME} ${words.map(shellWord).join(" ")}`;
}

/** Such as "compose up". */
function pathOf(command: Command): string {
  return command.parent?.parent ? `${command.parent.name()} ${command.name()}` : command.name();
}

function hasOption({ options }: Command, flag: string): boolean {
  return options.some(({ long, short }) => long === flag || short === flag);
}

function namesIn({ commands }: Command): readonly string[] {
  return commands.map((command) => command.name());
}

/** Commander's message as one sentence, without its suggestion. */
function sentenceFrom(message: string): string {
  return message
    .replace(/^error: /, "")
    .replace(/\n\(Did you mean .*\?\)$/, "")
    .replace(
      / is invalid( for argument '.*')?\. ([A-Z])?/,
      (_, where = "", letter = "") => ` is invalid${where}: ${letter.toLowerCase()}`,
    )
    .replace(/\.$/, "");
}
