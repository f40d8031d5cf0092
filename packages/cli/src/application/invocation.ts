// The command that a copy runs: the user's, with its `deno` commands rewritten, also those in the tasks that it reaches.
import { FRONTEND_TOOLS, keepingNodeOptions } from "@kvorum/hook/dev-protocol";
import { type CommandContext, findSubcommand, rewriteDenoCommand } from "./deno-command.ts";
import { findProject, type Project } from "./project-tasks.ts";

export interface Invocation {
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** The port of a `deno serve`. */
  readonly servePort: number | undefined;
  /** Whether it starts a frontend's development server beside another server. */
  readonly hasSeparateFrontend: boolean;
}

const SIMPLE_COMMAND = /(?:"[^"]*"|'[^']*'|[^\s;&|])(?:\s*(?:"[^"]*"|'[^']*'|[^\s;&|]))*/g;
const SHELL_WORD = /(?:"[^"]*"|'[^']*'|\S)+/g;
const FRONTEND_COMMAND = new RegExp(`(?:^|[\\s"':/])(?:${FRONTEND_TOOLS})(?:@\\S*)?(?=$|[\\s"'])(?! +build)`);
const SERVER_COMMAND = /\b(?:deno +(?:run|serve)|node|nodemon|tsx|ts-node)\b(?! +--run)/;

/** @param hosts of the supervisor and the cluster */
export function planInvocation(args: readonly string[], directory: string, hosts: readonly string[]): Invocation {
  const nearest = findProject(directory, () => true);
  const hasSeparateFrontend = startsSeparateFrontend(args.join(" "), nearest);
  const taskAt = findSubcommand(args, /^task$/);
  if (taskAt < 0) {
    const { args: rewritten, serve } = rewriteDenoCommand(args, { project: nearest, hosts, quote: (text) => text });
    return {
      args: rewritten,
      environment: serve ? { DENO_AUTO_SERVE: "1" } : {},
      servePort: serve?.port,
      hasSeparateFrontend,
    };
  }
  const nameAt = args.findIndex((word, i) => i > taskAt && word !== "-q" && word !== "--quiet");
  const name = args[nameAt] ?? "";
  const project = findProject(directory, ({ tasks }) => tasks.has(name));
  const rewriter = project && new TaskRewriter({ project, hosts, quote });
  const script = rewriter?.findScript(name, args.slice(nameAt + 1).map(quote));
  const rewritten = project && script ? [...args.slice(0, nameAt), "--cwd", project.directory, "--eval", script] : args;
  return {
    args: rewritten,
    environment: {},
    servePort: hasSeparateFrontend ? undefined : rewriter?.servePort,
    hasSeparateFrontend,
  };
}

class TaskRewriter {
  servePort: number | undefined;
  readonly #context: CommandContext & { readonly project: Project };
  readonly #inProgress = new Set<string>();

  constructor(context: CommandContext & { readonly project: Project }) {
    this.#context = context;
  }

  /** A script for `deno task --eval` that does what the task does; undefined: the task needs no change. */
  findScript(name: string, parameters: readonly string[]): string | undefined {
    const { tasks } = this.#context.project;
    if (!tasks.has(name) || this.#inProgress.has(name)) {
      return undefined;
    }
    this.#inProgress.add(name);
    const levels = this.#levelsOf(name).map((names) =>
      names.map((each) => {
        const command = tasks.get(each)?.command ?? `deno task ${quote(each)}`;
        const rewritten = this.#rewrite(command);
        return {
          command: each === name ? withParameters(name, rewritten, parameters) : rewritten,
          isChanged: rewritten !== command,
        };
      }),
    );
    this.#inProgress.delete(name);
    const steps = levels
      .map((level) => level.map(({ command }) => command).filter(Boolean))
      .filter(({ length }) => length > 0);
    // Only a task, not a subshell, waits for the commands that it runs in parallel.
    const script = steps.map((step) =>
      step.length > 1 ? `deno task -q --eval ${quote(`(${step.join(") & (")})`)}` : `(${step[0]})`,
    );
    return levels.flat().some(({ isChanged }) => isChanged) ? script.join(" && ") : undefined;
  }

  /** The task after its dependencies, each once. Those of one level can run in parallel. */
  #levelsOf(name: string): readonly (readonly string[])[] {
    const { tasks } = this.#context.project;
    const levels: (readonly string[])[] = [];
    // Deno reports a cycle.
    for (let level = [name]; level.length > 0 && levels.length <= tasks.size; ) {
      levels.unshift(level);
      level = [...new Set(level.flatMap((each) => tasks.get(each)?.dependencies ?? []))];
    }
    return levels.map((level, i) => level.filter((each) => !levels.slice(0, i).flat().includes(each)));
  }

  #rewrite(command: string): string {
    return keepingNodeOptions(command).replace(SIMPLE_COMMAND, (text) => {
      const args = text.match(SHELL_WORD) ?? [];
      const taskAt = findSubcommand(args, /^task$/);
      if (taskAt >= 0) {
        const script = this.findScript(args[taskAt + 1] ?? "", args.slice(taskAt + 2));
        return script === undefined ? text : [...args.slice(0, taskAt + 1), "-q", "--eval", quote(script)].join(" ");
      }
      const { args: rewritten, serve } = rewriteDenoCommand(args, this.#context);
      this.servePort ??= serve?.port;
      return rewritten.join() === args.join() ? text : `${serve ? "DENO_AUTO_SERVE=1 " : ""}${rewritten.join(" ")}`;
    });
  }
}

/** They belong to the task itself, not to its `post` script. */
function withParameters(name: string, command: string, parameters: readonly string[]): string {
  const postAt = command.indexOf(` && deno task post${name}`);
  const endAt = postAt < 0 ? command.length : postAt;
  return command && [command.slice(0, endAt), ...parameters].join(" ") + command.slice(endAt);
}

/** Not shellWord(): the shell of `deno task` rejects a quote that is escaped with a backslash. */
function quote(text: string): string {
  return /^[\w.,:=/-]+$/.test(text) ? text : `'${text.replaceAll("'", `'"'"'`)}'`;
}

/** Follows every task that a command mentions, also through tools such as concurrently. */
function startsSeparateFrontend(command: string, project: Project | undefined): boolean {
  const commands = new Set([command]);
  for (const text of commands) {
    const args = text.split(/[\s"']+/).map((word) => word.replace(/^p?npm:/, ""));
    for (const [name, task] of project?.tasks ?? []) {
      const isMentioned = (word: string, i: number): boolean =>
        word.endsWith("*")
          ? name.startsWith(word.slice(0, -1))
          : word === name && !FRONTEND_COMMAND.test(args[i - 1] ?? "");
      if (args.some(isMentioned)) {
        commands.add(task.command).add(`deno task ${task.dependencies.join(" ")}`);
      }
    }
  }
  const parts = [...commands].flatMap((text) => text.split(/[;&|]|["'] +["']/));
  return (
    parts.some((part) => FRONTEND_COMMAND.test(part)) &&
    parts.some((part) => SERVER_COMMAND.test(part) && !FRONTEND_COMMAND.test(part))
  );
}
