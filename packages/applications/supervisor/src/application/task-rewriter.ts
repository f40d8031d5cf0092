// Replaces `deno task NAME` by `deno task --eval SCRIPT`, where the script does what the task does, with its `deno` commands rewritten.
// A task that needs no change is left to Deno, and one whose meaning a script cannot keep is refused.
import { basename, dirname, resolve } from "node:path";
import { parseArgs } from "node:util";
import { KvorumError } from "@kvorum/base";
import { keepingNodeOptions } from "@kvorum/preload/dev-protocol";
import { findSubcommand, rewriteDenoCommand } from "./deno-command.ts";
import { findProjects, matches, membersOf, type Project, readProject, type Task } from "./project-tasks.ts";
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
/** The options that the rewritten command sets itself, or does not need. */
const REPLACED_OPTIONS = ["cwd", "eval", ...WORKSPACE_OPTIONS];
/** For a script of package.json, these name the Deno that runs it. */
const EXEC_PATHS = ["npm_execpath", "npm_node_execpath"]
  .map((name) => `${name}="$(deno eval -p 'Deno.execPath()')"`)
  .join(" ");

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

  /**
   * Undefined if the command runs no task, or its tasks need no change.
   * @throws KvorumError invalid_argument — they need one, and would then mean something else
   */
  rewrite(words: readonly Word[], startDirectory: string): readonly Word[] | undefined {
    const call = parseTaskCall(words);
    if (call === undefined) {
      return undefined;
    }
    const { head, options, name, parameters } = call;
    const directory = resolve(startDirectory, options.get("cwd") ?? "");
    const evaluating = (script: string | undefined, cwd: string): readonly Word[] | undefined =>
      script === undefined ? undefined : [...head, wordOf("--cwd"), wordOf(cwd), ...evalWordsOf(script, head)];
    if (options.has("eval")) {
      const script = this.#rewriteScript(name, directory);
      return evaluating(script === name ? undefined : `${script} ${textOf(parameters)}`.trim(), directory);
    }
    const isWorkspace = WORKSPACE_OPTIONS.some((option) => options.has(option));
    const config = options.get("config");
    const project =
      config === undefined
        ? findProjects(directory).find((it, i, all) =>
            isWorkspace ? i === all.length - 1 : namesIn(it, name).length > 0,
          )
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
  }

  #scriptOfMembers(root: Project, call: TaskCall): string | undefined {
    const { options, name, parameters } = call;
    // Deno matches any part of a member's name, or of its directory's.
    const filter = `*${options.get("filter") ?? ""}*`;
    const selected = [...(options.has("members") ? [] : [root]), ...membersOf(root)].filter((it) =>
      [it.name, basename(it.directory)].some((own) => matches(filter, own)),
    );
    // For the members that lack the task, Deno runs the root's once.
    const hasTask = (project: Project): boolean => namesIn(project, name).length > 0;
    const members = [...new Set(selected.map((it) => (hasTask(it) ? it : root)))].filter(hasTask);
    const rewritten = members.map((member) => this.#scriptOf(member, call, member.directory));
    const changedMember = members.find((_, i) => rewritten[i] !== undefined);
    if (changedMember === undefined) {
      return undefined;
    }
    const commandOf = ({ directory }: Project, script?: string): string => {
      const task = script === undefined ? [wordOf(name), ...parameters] : evalWordsOf(script, []);
      return textOf([...["deno", "task", "--cwd", directory].map(wordOf), ...task]);
    };
    const changed = commandOf(changedMember);
    const isImported = (member: Project): boolean =>
      member.name !== "" &&
      members.some((it) => it !== member && it.imports.some((specifier) => packageOf(specifier) === member.name));
    if (members.length > 1 && (isLimited(call) || members.some(isImported))) {
      throw refusal(name, "Deno runs these members in an order", changed);
    }
    if (members.length > 1 && parameters.length > 0) {
      throw refusal(name, "Deno passes the arguments to only one of these members", changed);
    }
    if (members.length > 1 && members.some((member) => usesTaskOfRoot(member, name))) {
      throw refusal(name, "Deno runs a task of the workspace's root once for all members", changed);
    }
    return members.map((member, i) => commandOf(member, rewritten[i])).join(" & ");
  }

  /** Undefined if the tasks need no change. */
  #scriptOf(project: Project, call: TaskCall, cwd: string): string | undefined {
    const { name, parameters } = call;
    const id = `${project.directory}\0${name}`;
    if (this.#inProgress.has(id)) {
      return undefined;
    }
    this.#inProgress.add(id);
    const named = namesIn(project, name);
    const levels = levelsOf(project, named).map((names) =>
      names.map((each) => {
        const task = project.tasks.get(each) ?? { command: taskCommandOf(each), dependencies: [] };
        return { task, ...this.#commandOf(task, named.includes(each) ? parameters : [], cwd) };
      }),
    );
    this.#inProgress.delete(id);
    const changed = levels.flat().findLast(({ isChanged }) => isChanged);
    if (changed === undefined) {
      return undefined;
    }
    const steps = levels
      .map((level) => level.map(({ command }) => command).filter(Boolean))
      .filter(({ length }) => length > 0);
    if (isLimited(call) && steps.some(({ length }) => length > 1)) {
      throw refusal(name, "the number of its parallel tasks is limited", changed.task.command);
    }
    if (call.options.has("cwd") && usesTaskOfRoot(project, name)) {
      throw refusal(name, "--cwd also applies to a task of the workspace's root", changed.task.command);
    }
    if (named.length > 1 && parameters.length > 0) {
      throw refusal(name, "Deno passes the arguments to only one of these tasks", changed.task.command);
    }
    // Only a task, not a subshell, waits for the commands that it runs in parallel.
    return inSequence(
      steps.map((step) =>
        step.length > 1 ? `deno task -q --eval ${wordOf(`(${step.join(") & (")})`).text}` : `${step[0]}`,
      ),
    );
  }

  #commandOf(
    { command, script }: Task,
    parameters: readonly Word[],
    cwd: string,
  ): { command: string; isChanged: boolean } {
    // Unlike npm, Deno passes the parameters to these scripts too.
    const [pre, post] = [script?.before, script?.after].map(
      (it) => it && `${taskCommandOf(it)} ${textOf(parameters)}`.trim(),
    );
    const given = [pre, command, post];
    const rewritten = given.map((part) => part && this.#rewriteScript(part, cwd));
    const [before, own, after] = rewritten;
    const variables = Object.entries(script?.variables ?? {}).filter(([name]) => /^\w+$/.test(name));
    const exports =
      script && `export ${variables.map(([name, value]) => `${name}=${wordOf(value).text}`).join(" ")} ${EXEC_PATHS}; `;
    const main = own && `${exports ?? ""}${own} ${textOf(parameters)}`.trim();
    return {
      command: inSequence([before, main, after].flatMap((part) => part || [])),
      isChanged: rewritten.some((part, i) => part !== given[i]),
    };
  }
}

/** @param head the options that precede these words */
function evalWordsOf(script: string, head: readonly Word[]): readonly Word[] {
  const hasLogLevel = head.some(({ value }) => /^(?:-q$|--quiet$|-L|--log-level)/.test(value));
  // Deno prints the script, and the variables of package.json would bury its command.
  const quiet = script.includes("npm_lifecycle_event=") && !hasLogLevel ? ["-q"] : [];
  return [...quiet, "--eval", script].map(wordOf);
}

function usesTaskOfRoot(project: Project, name: string): boolean {
  return levelsOf(project, namesIn(project, name)).some((level) => level.some((each) => !project.tasks.has(each)));
}

function inSequence(scripts: readonly string[]): string {
  return scripts.length === 1 ? `${scripts[0]}` : scripts.map((script) => `(${script})`).join(" && ");
}

function taskCommandOf(name: string): string {
  return `deno task ${wordOf(name).text}`;
}

function isLimited({ options }: TaskCall): boolean {
  return options.has("jobs") || process.env.DENO_JOBS !== undefined;
}

/** Such as `@shop/db` for `jsr:@shop/db@^1`. */
function packageOf(specifier: string): string {
  return specifier.replace(/^(?:jsr|npm):/, "").replace(/(?<=.)@.*/, "");
}

function refusal(name: string, reason: string, command: string): KvorumError {
  const message = `the task ${name} must be rewritten to reach the cluster, which would change its meaning: ${reason}`;
  return new KvorumError("invalid_argument", message, {
    remedy: `run the other tasks with plain Deno, and this one with: kvorum dev -- ${command}`,
  });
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
  for (let level = names; level.length > 0;) {
    if (levels.length > tasks.size) {
      return []; // Deno reports the cycle
    }
    levels.unshift(level);
    level = [...new Set(level.flatMap((each) => tasks.get(each)?.dependencies ?? []))];
  }
  return levels.map((level, i) => level.filter((each) => !levels.slice(0, i).flat().includes(each)));
}
