// Replaces `deno task NAME` by `deno task --eval SCRIPT`, where the script does what the task does, with its `deno` commands rewritten.
import { basename, dirname, resolve } from "node:path";
import { parseArgs } from "node:util";
import { keepingNodeOptions } from "@kvorum/hook/dev-protocol";
import { findSubcommand, rewriteDenoCommand } from "./deno-command.ts";
import { findProject, matches, membersOf, type Project, readProject } from "./project-tasks.ts";
import { rewriteCommands, textOf, type Word, wordOf } from "./shell-script.ts";

/** The options of `deno task` that take a value, or that decide which tasks run. */
const OPTIONS = {
  config: { type: "string", short: "c" },
  cwd: { type: "string" },
  filter: { type: "string", short: "f" },
  recursive: { type: "boolean", short: "r" },
  jobs: { type: "string", short: "j" },
  lock: { type: "string" },
  "log-level": { type: "string", short: "L" },
} as const;
const WORKSPACE_OPTIONS = ["filter", "recursive", "members"];
/** The rewritten command has its own, or does not need them. */
const REPLACED_OPTIONS = ["cwd", "eval", ...WORKSPACE_OPTIONS];

interface TaskCall {
  /** Up to the name, without the replaced options. */
  readonly head: readonly Word[];
  readonly options: ReadonlyMap<string, string | undefined>;
  readonly name: string;
  readonly parameters: readonly Word[];
}

export class TaskRewriter {
  /** The port of the first `deno serve` that names one. */
  servePort: number | undefined;
  /** The scripts of all tasks that were reached, as they are written. */
  readonly scripts: string[] = [];
  readonly #hosts: readonly string[];
  readonly #inProgress = new Set<string>();

  /** @param hosts of the supervisor and the cluster */
  constructor(hosts: readonly string[]) {
    this.#hosts = hosts;
  }

  /** Undefined if the command runs no task, or its tasks need no change. */
  rewrite(words: readonly Word[], startDirectory: string): readonly Word[] | undefined {
    const call = parseTaskCall(words);
    if (call === undefined) {
      return undefined;
    }
    const { head, options, name, parameters } = call;
    const directory = resolve(startDirectory, options.get("cwd") ?? "");
    const evaluating = (script: string | undefined, cwd: string): readonly Word[] | undefined =>
      script === undefined ? undefined : [...head, ...["--cwd", cwd, "--eval", script].map(wordOf)];
    if (options.has("eval")) {
      const script = this.#rewriteScript(name, directory);
      return evaluating(script === name ? undefined : `${script} ${textOf(parameters)}`.trim(), directory);
    }
    const isWorkspace = WORKSPACE_OPTIONS.some((option) => options.has(option));
    const config = options.get("config");
    const project =
      config === undefined
        ? findProject(directory, (it) => (isWorkspace ? it.members : namesIn(it, name)).length > 0)
        : readProject(dirname(resolve(startDirectory, config)), [basename(config)]);
    if (project === undefined) {
      return undefined;
    }
    const cwd = options.has("cwd") ? directory : project.directory;
    return evaluating(isWorkspace ? this.#scriptOfMembers(project, call) : this.#scriptOf(project, call, cwd), cwd);
  }

  #rewriteScript(script: string, startDirectory: string): string {
    this.scripts.push(script);
    return rewriteCommands(keepingNodeOptions(script), ({ words, directories }) => {
      const directory = resolve(startDirectory, ...directories);
      const context = { project: findProject(directory, () => true), hosts: this.#hosts };
      const ofTask = this.rewrite(words, directory);
      if (ofTask !== undefined) {
        return textOf(ofTask);
      }
      const { words: rewritten, serve } = rewriteDenoCommand(words, context);
      this.servePort ??= serve?.port;
      return textOf(rewritten) === textOf(words)
        ? undefined
        : `${serve ? "DENO_AUTO_SERVE=1 " : ""}${textOf(rewritten)}`;
    });
  }

  #scriptOfMembers(root: Project, { options, name, parameters }: TaskCall): string | undefined {
    const filter = options.get("filter") ?? "*";
    const commands = [...(options.has("recursive") && !options.has("filter") ? [root] : []), ...membersOf(root)]
      .filter(
        (it) =>
          namesIn(it, name).length > 0 &&
          [it.name, basename(it.name), basename(it.directory)].some((own) => matches(filter, own)),
      )
      .map(({ directory }) => [...["deno", "task", "--cwd", directory, name].map(wordOf), ...parameters]);
    const rewritten = commands.map((words) => this.rewrite(words, root.directory));
    return rewritten.some(Boolean) ? commands.map((words, i) => textOf(rewritten[i] ?? words)).join(" & ") : undefined;
  }

  /** Undefined if the tasks need no change. */
  #scriptOf(project: Project, { name, parameters }: TaskCall, cwd: string): string | undefined {
    const id = `${project.directory}\0${name}`;
    if (this.#inProgress.has(id)) {
      return undefined;
    }
    this.#inProgress.add(id);
    const named = namesIn(project, name);
    const levels = levelsOf(project, named).map((names) =>
      names.map((each) => {
        const command = project.tasks.get(each)?.command ?? `deno task ${wordOf(each).text}`;
        const rewritten = this.#rewriteScript(command, cwd);
        return {
          command: named.includes(each) ? withParameters(each, rewritten, parameters) : rewritten,
          isChanged: rewritten !== command,
        };
      }),
    );
    this.#inProgress.delete(id);
    const steps = levels
      .map((level) => level.map(({ command }) => command).filter(Boolean))
      .filter(({ length }) => length > 0);
    // Only a task, not a subshell, waits for the commands that it runs in parallel.
    const script = steps.map((step) =>
      step.length > 1 ? `deno task -q --eval ${wordOf(`(${step.join(") & (")})`).text}` : `(${step[0]})`,
    );
    return levels.flat().some(({ isChanged }) => isChanged) ? script.join(" && ") : undefined;
  }
}

function parseTaskCall(words: readonly Word[]): TaskCall | undefined {
  const start = findSubcommand(words, /^task$/) + 1;
  const args = words.slice(start).map(({ value }) => value);
  const { tokens } = parseArgs({ args, options: OPTIONS, strict: false, tokens: true });
  const name = tokens.find((token) => token.kind === "positional");
  if (start === 0 || name === undefined) {
    return undefined;
  }
  const given = tokens.flatMap((token) => (token.kind === "option" && token.index < name.index ? token : []));
  const replaced = given
    .filter((option) => REPLACED_OPTIONS.includes(option.name))
    .flatMap(({ index, inlineValue }) => (inlineValue === false ? [index, index + 1] : index));
  return {
    head: words.slice(0, start + name.index).filter((_, i) => !replaced.includes(i - start)),
    // Unlike Node, Deno accepts `-c=FILE`.
    options: new Map(given.map((option) => [option.name, option.value?.replace(/^=/, "")])),
    name: name.value,
    parameters: words.slice(start + name.index + 1),
  };
}

function namesIn({ tasks }: Project, pattern: string): readonly string[] {
  return [...tasks.keys()].filter((name) => matches(pattern, name));
}

/** The tasks after their dependencies, each once. Those of one level can run in parallel. */
function levelsOf({ tasks }: Project, names: readonly string[]): readonly (readonly string[])[] {
  const levels: (readonly string[])[] = [];
  // Deno reports a cycle.
  for (let level = names; level.length > 0 && levels.length <= tasks.size; ) {
    levels.unshift(level);
    level = [...new Set(level.flatMap((each) => tasks.get(each)?.dependencies ?? []))];
  }
  return levels.map((level, i) => level.filter((each) => !levels.slice(0, i).flat().includes(each)));
}

/** The parameters belong to the task itself, not to its `post` script. */
function withParameters(name: string, command: string, parameters: readonly Word[]): string {
  const postAt = command.indexOf(` && deno task post${name}`);
  const endAt = postAt < 0 ? command.length : postAt;
  return command && [command.slice(0, endAt), ...parameters.map(({ text }) => text)].join(" ") + command.slice(endAt);
}
