// Replaces `deno task NAME` by `deno task --eval SCRIPT`, where the script is the task's with its `deno` commands rewritten.
//
// This is deliberately not a task runner. It rewrites one task of deno.json, or a group of such tasks that run in parallel. Any other
// form is left to Deno if none of its tasks needs a change, and is refused otherwise.
import { basename, dirname, relative, resolve } from "node:path";
import { parseArgs } from "node:util";
import { KvorumError } from "@kvorum/base";
import { keepingNodeOptions } from "@kvorum/hook/dev-protocol";
import { findSubcommand, rewriteDenoCommand } from "./deno-command.ts";
import { findProjects, matches, membersOf, type Project, readProject, type Task } from "./project-tasks.ts";
import { commandsOf, rewriteCommands, textOf, type Word, wordOf } from "./shell-script.ts";

/** The options of `deno task` that take a value or have a short name. */
const OPTIONS = {
  config: { type: "string", short: "c" },
  cwd: { type: "string" },
  filter: { type: "string", short: "f" },
  recursive: { type: "boolean", short: "r" },
  quiet: { type: "boolean", short: "q" },
  jobs: { type: "string", short: "j" },
  lock: { type: "string" },
  "log-level": { type: "string", short: "L" },
} as const;
const SUPPORTED_OPTIONS = ["config", "cwd", "quiet", "env-file", "if-present", "eval"];
const WORKSPACE_OPTIONS = ["filter", "recursive", "members"];
/** The options that the rewritten command sets itself. */
const REPLACED_OPTIONS = ["cwd", "eval"];

interface TaskCall {
  /** Up to the name, without the replaced options. */
  readonly head: readonly Word[];
  readonly options: ReadonlyMap<string, string | undefined>;
  readonly name: string;
  readonly parameters: readonly Word[];
}

/** A task that a call may run. */
interface ReachedTask extends Task {
  readonly name: string;
  readonly cwd: string;
}

export class TaskRewriter {
  /** The port of the first `deno serve` that names one. */
  servePort: number | undefined;
  /** The scripts of all tasks that were reached, as they are written. */
  readonly scripts: string[] = [];
  readonly #hosts: readonly string[];
  readonly #directory: string;
  readonly #inProgress = new Set<string>();

  /**
   * @param hosts of the supervisor and the cluster
   * @param directory in which the user's command runs
   */
  constructor(hosts: readonly string[], directory: string) {
    this.#hosts = hosts;
    this.#directory = directory;
  }

  /**
   * Undefined if the command runs no task, or its tasks need no change.
   * @throws KvorumError invalid_argument — they need one, and the form is not supported
   */
  rewrite(words: readonly Word[], startDirectory: string): readonly Word[] | undefined {
    const call = parseTaskCall(words);
    if (call === undefined) {
      return undefined;
    }
    const tasks = tasksOf(call, startDirectory).map((task) => ({ ...task, rewritten: this.#rewriteTask(task) }));
    const changed = tasks.find(({ command, rewritten }) => rewritten !== command);
    if (changed === undefined) {
      return undefined;
    }
    const withParameters = (script: string): string =>
      `${script} ${matches(call.name, changed.name) ? textOf(call.parameters) : ""}`.trim();
    const form = findUnsupportedForm(call, tasks);
    if (form !== undefined) {
      const message = `the task ${changed.name} must be rewritten to reach the cluster, which is not supported for ${form}`;
      const plain = plainCommandOf(withParameters(changed.command), relative(this.#directory, changed.cwd));
      throw new KvorumError("invalid_argument", message, {
        remedy: `run ${tasks.length > 1 ? "the other tasks separately, and this one" : "it"} with: kvorum dev -- ${plain}`,
      });
    }
    const group = tasks.slice(1).map(({ rewritten }) => `(${rewritten})`);
    const script = group.length > 0 ? group.join(" & ") : withParameters(changed.rewritten);
    return [...call.head, ...["--cwd", changed.cwd, "--eval", script].map(wordOf)];
  }

  #rewriteTask({ command, cwd }: ReachedTask): string {
    const id = `${cwd}\0${command}`;
    if (this.#inProgress.has(id)) {
      return command;
    }
    this.#inProgress.add(id);
    this.scripts.push(command);
    const script = rewriteCommands(keepingNodeOptions(command), ({ words, directories }) => {
      const directory = resolve(cwd, ...directories);
      const ofTask = this.rewrite(words, directory);
      if (ofTask !== undefined) {
        return textOf(ofTask);
      }
      const { words: rewritten, serve } = rewriteDenoCommand(words, { directory, hosts: this.#hosts });
      this.servePort ??= serve?.port;
      return textOf(rewritten) === textOf(words)
        ? undefined
        : `${serve ? "DENO_AUTO_SERVE=1 " : ""}${textOf(rewritten)}`;
    });
    this.#inProgress.delete(id);
    return script;
  }
}

/** The named tasks come before their dependencies. */
function tasksOf(call: TaskCall, startDirectory: string): readonly ReachedTask[] {
  const { options, name: pattern } = call;
  const directory = resolve(startDirectory, options.get("cwd") ?? "");
  if (options.has("eval")) {
    return [{ name: pattern, command: pattern, dependencies: [], isScript: false, cwd: directory }];
  }
  return projectsOf(call, startDirectory).flatMap((project) => {
    const names = new Set(namesIn(project, pattern));
    const tasks: ReachedTask[] = [];
    for (const name of names) {
      const owner = project.tasks.has(name) ? project : (findProjects(project.directory).at(-1) ?? project);
      const task = owner.tasks.get(name);
      tasks.push(...(task ? [{ ...task, name, cwd: options.has("cwd") ? directory : owner.directory }] : []));
      for (const dependency of task?.dependencies ?? []) {
        names.add(dependency);
      }
    }
    return tasks;
  });
}

function projectsOf({ options, name }: TaskCall, startDirectory: string): readonly Project[] {
  const config = options.get("config");
  const projects =
    config === undefined
      ? findProjects(resolve(startDirectory, options.get("cwd") ?? ""))
      : [readProject(dirname(resolve(startDirectory, config)), [basename(config)]) ?? []].flat();
  const root = projects.at(-1);
  if (root === undefined || !WORKSPACE_OPTIONS.some((option) => options.has(option))) {
    return projects.filter((it) => namesIn(it, name).length > 0).slice(0, 1);
  }
  // Deno matches any part of a member's name, or of its directory's.
  const filter = `*${options.get("filter") ?? ""}*`;
  return [...membersOf(root), ...(options.has("members") ? [] : [root])].filter((it) =>
    [it.name, basename(it.directory)].some((own) => matches(filter, own)),
  );
}

function findUnsupportedForm(
  { options, name, parameters }: TaskCall,
  [task, ...others]: readonly ReachedTask[],
): string | undefined {
  const option = [...options.keys()].find((it) => !SUPPORTED_OPTIONS.includes(it));
  if (option !== undefined) {
    return `deno task --${option}`;
  }
  if (task?.name !== name) {
    return "a pattern of task names";
  }
  if (task.isScript) {
    return "a script of package.json";
  }
  const isSingle = ({ command, dependencies, isScript, cwd }: ReachedTask): boolean =>
    command !== "" && dependencies.length === 0 && !isScript && cwd === task.cwd;
  const isGroup = task.command === "" && others.length === task.dependencies.length && others.every(isSingle);
  const isParallel = isGroup && parameters.length === 0 && process.env.DENO_JOBS === undefined;
  return isSingle(task) || isParallel ? undefined : "a task with dependencies";
}

/** A script with operators, variables or another directory needs Deno's shell. @param cwd relative */
function plainCommandOf(script: string, cwd: string): string {
  const isPlain = cwd === "" && textOf(commandsOf(script)[0]?.words ?? []) === script;
  return isPlain
    ? script
    : textOf(["deno", "task", ...(cwd === "" ? [] : ["--cwd", cwd]), "--eval", script].map(wordOf));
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
