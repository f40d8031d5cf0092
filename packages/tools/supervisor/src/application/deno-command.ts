// Changes one `deno` command so that the hook can work in it: it must reach the cluster, and `deno serve` ignores preloads.
import { basename } from "node:path";
import { SERVE_ADDRESS } from "@kvorum/hook/dev-protocol";
import type { Project } from "./project-tasks.ts";
import { type Word, wordOf } from "./shell-script.ts";

export interface DenoCommand {
  readonly words: readonly Word[];
  /** Of a `deno serve`, which now is a `deno run` that needs DENO_AUTO_SERVE. */
  readonly serve?: { readonly hostname: string; readonly port: number | undefined };
}

export interface CommandContext {
  readonly project: Project | undefined;
  /** Of the supervisor and the cluster. */
  readonly hosts: readonly string[];
}

const SCRIPT = /^(?:[^-].*\.[cm]?[jt]sx?|(?:jsr|npm|https?):.*)$/;
const FLAG_WITH_SCRIPT = /^--(?:preload|require|import)$/;
const ANY_HOST = /^(?:--allow-all|--allow-net|-[A-Z]*[AN][A-Z]*)$/;
const HOST_LIST = /^(?:--allow-net|-[A-Z]*N)=(?<hosts>.*)$/;
const PERMISSION_SET = /^(?:-P|--permission-set)(?:=(?<name>.*))?$/;
const LOCAL_ADDRESS = /^(?<host>|localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1?\]):/;

/** The position of a subcommand of `deno`; -1: there is none. */
export function findSubcommand(words: readonly Word[], name: RegExp): number {
  const programBefore = (i: number): string =>
    words.slice(0, i).findLast(({ value }) => !value.startsWith("-"))?.value ?? "";
  return words.findIndex(
    ({ value }, i) => name.test(value) && /^deno(?:\.exe|\.cmd|@.*)?$/.test(basename(programBefore(i))),
  );
}

export function rewriteDenoCommand(words: readonly Word[], context: CommandContext): DenoCommand {
  const args = words.map(({ value }) => value);
  const at = findSubcommand(words, /^(?:run|serve|test|bench)$/);
  const takesScript = args[at] === "run" || args[at] === "serve";
  const endAt = args.findIndex(
    (word, i) =>
      i > at && (takesScript ? SCRIPT.test(word) && !FLAG_WITH_SCRIPT.test(args[i - 1] ?? "") : word === "--"),
  );
  // `deno run NAME` runs a task.
  if (at < 0 || (endAt < 0 && args[at] === "run")) {
    return { words };
  }
  const [head, tail] = [words.slice(0, at), endAt < 0 ? [] : words.slice(endAt)];
  const flags = words.slice(at + 1, args.length - tail.length);
  if (args[at] !== "serve") {
    return { words: [...words.slice(0, at + 1), ...withHosts(flags, context), ...tail] };
  }
  const { serve, others } = takeAddress(flags);
  const source = `globalThis[Symbol.for("${SERVE_ADDRESS}")]=${JSON.stringify(serve)}`;
  const preload = wordOf(`--preload=data:text/javascript;base64,${btoa(source)}`);
  // `deno serve` may listen without a permission.
  const hosts = [...context.hosts, serve.hostname.includes(":") ? `[${serve.hostname}]` : serve.hostname];
  return { words: [...head, wordOf("run"), preload, ...withHosts(others, { ...context, hosts }), ...tail], serve };
}

function takeAddress(
  flags: readonly Word[],
): Required<Pick<DenoCommand, "serve">> & { readonly others: readonly Word[] } {
  const [rest, others] = [[...flags], [] as Word[]];
  const address: Record<string, string | undefined> = {};
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, name, value] = /^--(host|port)(?:=(.*))?$/.exec(word.value) ?? [];
    if (name !== undefined) {
      address[name] = value ?? rest.shift()?.value;
    } else if (word.value !== "--parallel" && word.value !== "--open") {
      others.push(word);
    }
  }
  const { host = "0.0.0.0", port } = address;
  // A variable is expanded only later. Loopback is the safe guess.
  return { serve: { hostname: host.includes("$") ? "127.0.0.1" : host, port: Number(port) || undefined }, others };
}

/** Also allows every port of a local address, since a copy listens on another port than the one that is named. */
function withHosts(words: readonly Word[], { project, hosts }: CommandContext): readonly Word[] {
  const flags = words.map(({ value }) => value);
  const listAt = flags.findIndex((flag) => HOST_LIST.test(flag));
  const setName = flags.map((flag) => PERMISSION_SET.exec(flag)).find(Boolean);
  const ofSet = listAt < 0 && setName ? project?.netOfSet(setName.groups?.name ?? "default") : undefined;
  if (ofSet === true || flags.some((flag) => ANY_HOST.test(flag))) {
    return words;
  }
  const allowed = HOST_LIST.exec(flags[listAt] ?? "")?.groups?.hosts?.split(",") ?? (ofSet || []);
  const local = allowed.flatMap((address) => LOCAL_ADDRESS.exec(address)?.groups?.host ?? []);
  const added = [...new Set([...hosts, ...local.map((host) => host || "0.0.0.0")])].filter(
    (host) => !allowed.includes(host),
  );
  if (added.length === 0) {
    return words;
  }
  const [list, more] = [words[listAt], wordOf(`,${added.join(",")}`)];
  return list === undefined
    ? [wordOf(`--allow-net=${[...allowed, ...added].join(",")}`), ...words]
    : words.with(listAt, { text: list.text + more.text, value: list.value + more.value });
}
