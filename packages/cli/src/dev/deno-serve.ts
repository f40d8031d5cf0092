// `deno serve` ignores preloads. `deno run` with DENO_AUTO_SERVE does the same job and honours them, so the command is rewritten.
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { z } from "zod";

export interface Invocation {
  readonly words: readonly string[];
  /** Of a rewritten `deno serve`. */
  readonly serve?: { readonly host: string | undefined; readonly port: number | undefined };
}

const SCRIPT = /^["']?(?:[^-].*\.[cm]?[jt]sx?|(?:jsr|npm|https?):.*)["']?$/;
const NET_PERMISSION = /^(?:--allow-all|--allow-net|-[A-Z]*[AN][A-Z]*|(?:-P|--permission-set)(?:=.*)?)$/;
const SHELL_WORD = /(?:"[^"]*"|'[^']*'|\S)+/g;
const JSON_STRING_OR_EXTRA = /("(?:\\.|[^"\\])*")|\/\/.*|\/\*[\s\S]*?\*\/|^\uFEFF/g;
const JSON_STRING_OR_TRAILING_COMMA = /("(?:\\.|[^"\\])*")|,(?=\s*[}\]])/g;

const taskSchema = z.union([
  z.string().transform((command) => ({ command, dependencies: [] })),
  z.object({ command: z.string().default(""), dependencies: z.array(z.string()).default([]) }),
]);
const tasksSchema = z.record(z.string(), taskSchema).optional();
const configSchema = z.object({ tasks: tasksSchema, scripts: tasksSchema });

/** Rewrites `deno serve`, given directly or in the task of `deno task NAME`. Other commands stay as they are. */
export function withoutDenoServe(words: readonly string[], folder: string): Invocation {
  const taskAt = findSubcommand(words, "task");
  if (taskAt < 0) {
    return rewriteServe(words);
  }
  const nameAt = words.findIndex((word, i) => i > taskAt && !word.startsWith("-"));
  const task = findTask(folder, words[nameAt] ?? "");
  const { words: rewritten, serve } = rewriteServe(task?.command.match(SHELL_WORD) ?? []);
  if (task === undefined || serve === undefined) {
    return { words };
  }
  const script = [...task.dependencies.map((name) => `deno task ${JSON.stringify(name)}`), rewritten.join(" ")].join(
    " && ",
  );
  return { words: words.toSpliced(nameAt, 1, "--cwd", task.folder, "--eval", script), serve };
}

function rewriteServe(words: readonly string[]): Invocation {
  const serveAt = findSubcommand(words, "serve");
  if (serveAt < 0) {
    return { words };
  }
  const rest = words.slice(serveAt + 1);
  const flags: string[] = [];
  const address: Record<string, string | undefined> = {};
  while (rest[0] !== undefined && (!SCRIPT.test(rest[0]) || /^--(?:preload|require)$/.test(flags.at(-1) ?? ""))) {
    const word = rest.shift() ?? "";
    const [, name, value] = /^--(host|port)(?:=(.*))?$/.exec(word) ?? [];
    if (name !== undefined) {
      address[name] = value ?? rest.shift();
    } else if (word !== "--parallel" && word !== "--open") {
      flags.push(word);
    }
  }
  // `deno serve` may listen without a flag, and the hook must reach the cluster.
  const { host, port } = address;
  const hosts = new Set(["127.0.0.1", host ?? "0.0.0.0"]);
  const net = flags.some((flag) => NET_PERMISSION.test(flag)) ? [] : [`--allow-net=${[...hosts].join(",")}`];
  return {
    words: [...words.slice(0, serveAt), "run", ...net, ...flags, ...rest],
    serve: { host, port: Number(port) || undefined },
  };
}

function findSubcommand(words: readonly string[], name: string): number {
  return words.findIndex((word, i) => word === name && /^deno(?:\.exe|\.cmd|@.*)?$/.test(basename(words[i - 1] ?? "")));
}

function findTask(
  folder: string,
  name: string,
): (z.infer<typeof taskSchema> & { readonly folder: string }) | undefined {
  const files = ["deno.json", "deno.jsonc", "package.json"].map((file) => join(folder, file)).filter(existsSync);
  const task = files.map((file) => readTasks(file)?.[name]).find((found) => found !== undefined);
  if (task !== undefined) {
    return { ...task, folder };
  }
  return dirname(folder) === folder ? undefined : findTask(dirname(folder), name);
}

function readTasks(file: string): z.infer<typeof tasksSchema> {
  try {
    const json = readFileSync(file, "utf8")
      .replace(JSON_STRING_OR_EXTRA, "$1")
      .replace(JSON_STRING_OR_TRAILING_COMMA, "$1");
    const { tasks, scripts } = configSchema.parse(JSON.parse(json));
    return tasks ?? scripts;
  } catch {
    return undefined; // Deno reports what is wrong with its configuration
  }
}
