// The shell: runs the CLI's data commands on one client, and has a few commands that set their defaults.
import { KvorumError } from "@kvorum/base";
import type { Key } from "@kvorum/keyspace";
import { Kv } from "@kvorum/sdk";
import { Command } from "commander";
import type { CliContext } from "../../frame/cli-context.ts";
import { reportError } from "../../frame/run-command.ts";
import { runProgram } from "../../frame/run-program.ts";
import { COMPLETION_KEYS_MAX, COMPLETION_TIMEOUT_MS } from "../../limits.ts";
import { type Completion, completeLine } from "./complete-line.ts";
import type { ShellClient } from "./shell-client.ts";
import { argumentsAt, formatPlace, INITIAL_DEFAULTS, type ShellDefaults, withConsistency } from "./shell-defaults.ts";
import { isUnfinished, splitWords } from "./split-words.ts";

const HELP = `  .region [NAME]                 set the client's region (default: the primary region)
  .consistency LEVEL [MS]        set the read consistency: strong, session, eventual, or bounded with a bound
  .database [NAME]               select a database (default: the unnamed database)
  .help                          show this help; COMMAND --help describes a command
  .exit                          exit (also exit, quit and Ctrl-D)
`;
const HELP_COLUMN = 30;
const DOT_COMMANDS = [".region", ".consistency", ".database", ".help", ".exit"];
const EXIT_COMMANDS = [".exit", ".quit", "exit", "quit"];

export interface ShellOptions {
  readonly context: CliContext;
  readonly client: ShellClient;
  /** What can be typed. */
  readonly createCommands: (context: CliContext) => readonly Command[];
  /** Every command answers with a document. */
  readonly json: boolean;
}

export type LineEnd = "ok" | "failed" | "exit";

export class Shell {
  readonly #options: ShellOptions;
  #place: ShellDefaults;
  /** The lines so far of a command whose value is spread over lines, each with its line break. */
  #unfinished = "";

  constructor(options: ShellOptions, place: ShellDefaults = INITIAL_DEFAULTS) {
    this.#options = options;
    this.#place = place;
  }

  get prompt(): string {
    const { paint } = this.#options.context;
    return `${paint.faint(this.#unfinished === "" ? formatPlace(this.#place) : "...")}${paint.strong(">")} `;
  }

  /**
   * Runs one line, or keeps it until the value that it begins is complete. Reports errors and never throws.
   * @param signal aborting it suppresses further output
   */
  async run(line: string, signal: AbortSignal): Promise<LineEnd> {
    if (/^\s*(#.*)?$/.test(line)) {
      return "ok";
    }
    const text = this.takeUnfinished() + line;
    if (isUnfinished(text)) {
      this.#unfinished = `${text}\n`;
      return "ok";
    }
    return await this.#runText(text, signal);
  }

  /** At the end of the input, reports a command that is still unfinished. */
  async end(): Promise<LineEnd> {
    return this.#unfinished === ""
      ? "ok"
      : await this.#runText(this.takeUnfinished().trim(), new AbortController().signal);
  }

  /** Removes the lines of an unfinished command, and returns them. */
  takeUnfinished(): string {
    const text = this.#unfinished;
    this.#unfinished = "";
    return text;
  }

  async #runText(text: string, signal: AbortSignal): Promise<LineEnd> {
    let isFailed = false;
    const context = this.#contextFor(signal, (code) => {
      isFailed = code !== 0;
    });
    try {
      const words = splitWords(text);
      const [name = ""] = words;
      if (EXIT_COMMANDS.includes(name)) {
        return "exit";
      }
      const names = [...this.#commandNames(), "help"];
      if (!names.includes(name) && !name.startsWith("-")) {
        const problem = name === "kvorum" ? "in the shell, omit the word kvorum" : `unknown command '${name}'`;
        throw new KvorumError("invalid_argument", `${problem} (see .help)`);
      }
      await (name.startsWith(".") ? this.#runDot(context, words) : this.#runCommand(context, words));
    } catch (error) {
      reportError(context, { json: this.#options.json, error: KvorumError.from(error) });
    }
    return isFailed ? "failed" : "ok";
  }

  /** Tab completion; finds nothing while the cluster does not respond. */
  async complete(line: string): Promise<Completion> {
    try {
      return await completeLine(line, {
        commands: this.#commandNames(),
        regions: this.#options.client.regions,
        databases: () => this.#databases(),
        keys: (prefix) => this.#keys(prefix),
      });
    } catch {
      return [[], line];
    }
  }

  async #runCommand(context: CliContext, words: readonly string[]): Promise<void> {
    const program = this.#createProgram(context);
    const extra = this.#options.json && words[0] !== "help" ? ["--json"] : [];
    await runProgram(context, program, argumentsAt(this.#place, { program, words, extra }));
  }

  async #runDot(context: CliContext, [name, ...words]: readonly string[]): Promise<void> {
    switch (name) {
      case ".region":
        await this.#moveTo(words.join(" ") || undefined);
        break;
      case ".consistency":
        this.#place = withConsistency(this.#place, words);
        break;
      case ".database":
        this.#place = { ...this.#place, database: words[0] ?? "" };
        break;
      case ".help":
        context.stdout.write(`${formatCommands(this.#createProgram(context))}${HELP}`);
        break;
    }
  }

  /** Connects first: the region is unchanged if no node responds. */
  async #moveTo(region: string | undefined): Promise<void> {
    await this.#options.client.submitterIn(region);
    this.#place = { ...this.#place, region };
  }

  #commandNames(): readonly string[] {
    return [...this.#createProgram(this.#options.context).commands.map((command) => command.name()), ...DOT_COMMANDS];
  }

  #createProgram(context: CliContext): Command {
    const program = new Command("kvorum");
    for (const command of this.#options.createCommands(context)) {
      program.addCommand(command);
    }
    return program;
  }

  #contextFor(signal: AbortSignal, setExitCode: CliContext["setExitCode"]): CliContext {
    const { context, client } = this.#options;
    const untilAborted = (sink: CliContext["stdout"]): CliContext["stdout"] => ({
      ...sink,
      write: (...parts) => (signal.aborted ? undefined : sink.write(...parts)),
    });
    const { stdout, stderr } = context;
    return { ...context, stdout: untilAborted(stdout), stderr: untilAborted(stderr), shared: client, setExitCode };
  }

  async #databases(): Promise<readonly string[]> {
    const databases = await (await this.#reader()).listDatabases();
    return databases.map(({ name }) => name).filter((name) => name !== "");
  }

  async #keys(prefix: Key): Promise<readonly Key[]> {
    const entries = await Array.fromAsync((await this.#reader()).list({ prefix }, { limit: COMPLETION_KEYS_MAX }));
    return entries.map(({ key }) => key as Key);
  }

  async #reader(): Promise<Kv> {
    const { region, database } = this.#place;
    const submitter = await this.#options.client.submitterIn(region);
    const parts = { submitter, database, consistency: "eventual", timeoutMs: COMPLETION_TIMEOUT_MS } as const;
    return new Kv({ ...parts, onClose: () => undefined });
  }
}

function formatCommands({ commands }: Command): string {
  const lines = commands.map(
    (command) => `  ${`${command.name()} ${command.usage()}`.padEnd(HELP_COLUMN)} ${purposeOf(command)}\n`,
  );
  return lines.join("");
}

/** The start of its description. */
function purposeOf(command: Command): string {
  return command.description().split(/[;:,]/, 1)[0] ?? "";
}
