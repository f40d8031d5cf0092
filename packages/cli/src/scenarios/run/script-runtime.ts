// Runs a command in the runtime of its script. The manifest or the sources choose it. The other one is tried only if the first
// cannot load the modules, or lacks an API of Deno that they use while they start.
// What the first start wrote to an existing cluster remains.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { extname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { convertProcessSignalToExitCode, promisify } from "node:util";
import { setEnvironmentData } from "node:worker_threads";
import { escapeControls, KvorumError } from "@kvorum/base";
import {
  measureHrtimeOriginMs,
  NODE_PARENT,
  NODE_PARENT_VARIABLE,
  type NodeParent,
} from "@kvorum/launchers/node-parent";
import { IS_CLONE, KVORUM_DIRECTORY } from "@kvorum/runtime/files";
import { findScenario, LIBRARY_DIRECTORY, MODULE_SUFFIXES } from "@kvorum/scenario/find";
import type { RuntimeCommand } from "@kvorum/supervisor/runtimes";
import type { CliContext, ExitCode } from "../../frame/cli-context.ts";
import { SIGNALS } from "../../frame/interruption.ts";
import { reportError } from "../../frame/run-command.ts";
import { needsDeno } from "./needs-deno.ts";

type Run = (context: CliContext) => Promise<void>;

/** `ended`: the command has reported its own result. `started`: its process ended before that. */
type Attempt =
  | { readonly kind: "ended" }
  | { readonly kind: "started" }
  | { readonly kind: "not_loaded"; readonly message: string; readonly details: KvorumError["details"] }
  | { readonly kind: "unavailable"; readonly message: string };

/** The first whose module hooks apply to nested imports. */
const DENO_VERSION_MIN = "2.9";
const PROGRAM = join(KVORUM_DIRECTORY, "packages", IS_CLONE ? "cli/bin/kvorum.mjs" : "kvorum/dist/kvorum.js");
/** Runs kvorum under the configuration of a Deno project. */
const DENO_MAIN = new URL("../../../../applications/script-host/src/deno-main.ts", import.meta.url);

/** @param names the command's scenarios. @param run runs the command in this process */
export async function runInScriptRuntime(context: CliContext, names: readonly string[], run: Run): Promise<void> {
  if (NODE_PARENT !== null) {
    // The command may end the process itself, as after a second Ctrl-C.
    writeFileSync(NODE_PARENT.resultFile, JSON.stringify({ kind: "started" } satisfies Attempt));
    return writeFileSync(NODE_PARENT.resultFile, JSON.stringify(await runHere(context, run)));
  }
  const { argv, directory, stderr, errorPaint } = context;
  const scripts = names
    .map((name) => findScenario(directory, name))
    .filter(
      (file) => MODULE_SUFFIXES.includes(extname(file)) && existsSync(file) && !file.startsWith(LIBRARY_DIRECTORY),
    );
  if (scripts[0] !== undefined && "deno" in process.versions) {
    // The threads of seeds and sweeps must be prepared for a script as this one was.
    setEnvironmentData("kvorum.workerLauncher", fileURLToPath(DENO_MAIN));
  }
  if (scripts[0] === undefined || argv === undefined || "deno" in process.versions) {
    return await run(context);
  }
  const { chooseRuntimes, commandsOf } = await import("@kvorum/supervisor/runtimes");
  const failures: (Exclude<Attempt, { kind: "ended" | "started" }> & { readonly runtime: string })[] = [];
  const byManifest = chooseRuntimes(scripts[0]);
  const isForDeno = byManifest[0] === "deno" || needsDeno(scripts[0]);
  for (const runtime of isForDeno ? (["deno", "node"] as const) : byManifest) {
    const attempt =
      runtime === "node"
        ? await runHere(context, run)
        : await runInDeno(
            context,
            scripts.flatMap((file) => commandsOf("deno", file)),
            argv,
          );
    if (attempt.kind === "ended" || attempt.kind === "started") {
      if (runtime === "node" && failures[0] !== undefined) {
        stderr.write(
          `${errorPaint.warning(`the script ran on Node, where Deno has only the KV API; Deno: ${failures[0].message}`)}\n`,
        );
      }
      return;
    }
    failures.push({ ...attempt, runtime: runtime === "node" ? "Node" : "Deno" });
    if (attempt.kind === "not_loaded" && attempt.details.mayRetry !== true) {
      break;
    }
    if (attempt.kind === "not_loaded" && attempt.details.missing !== undefined && !isForDeno) {
      const note = `Node has no ${attempt.details.missing}, so Deno is tried; to start there at once, add a deno.json with {}`;
      stderr.write(`${errorPaint.warning(escapeControls(note))}\n`);
    }
  }
  const own = failures.find((failure) => failure.kind === "not_loaded");
  const other = failures.find(({ message }) => message !== own?.message);
  const hint = failures.length === 1 && !isForDeno ? "; if its code is written for Deno, add a deno.json with {}" : "";
  const remedy =
    other?.kind === "unavailable"
      ? `correct the script; if its code is written for Deno: ${other.message}`
      : `correct the script or the application${other === undefined ? hint : `; ${other.runtime} did not load it either: ${escapeControls(other.message)}`}`;
  const error = new KvorumError("invalid_config", own?.message ?? "", { remedy, details: own?.details ?? {} });
  reportError(context, { json: argv.includes("--json"), error });
}

async function runHere(context: CliContext, run: Run): Promise<Attempt> {
  let attempt: Attempt = { kind: "ended" };
  const onExit = (code: number): void => {
    // The parent of a process on Deno reports it instead.
    if (code === 0 && NODE_PARENT === null) {
      reportNoVerdict(context);
      process.exitCode = 1;
    }
  };
  process.on("exit", onExit);
  await run({
    ...context,
    onLoadFailure: ({ message, details }) => {
      attempt = { kind: "not_loaded", message, details };
    },
  }).finally(() => process.off("exit", onExit));
  return attempt;
}

/** The host keeps a script from exiting, but cannot know every way to end a process. */
function reportNoVerdict({ stderr, errorPaint, setExitCode }: CliContext): void {
  stderr.write(
    `${errorPaint.bad("kvorum: the script or its application ended the process before the run had a verdict")}\n`,
  );
  setExitCode(1);
}

/** @param commands one for each script */
async function runInDeno(
  context: CliContext,
  commands: readonly RuntimeCommand[],
  argv: readonly string[],
): Promise<Attempt> {
  const [command] = commands;
  if (command === undefined || commands.some(({ args }) => args.join() !== command.args.join())) {
    return { kind: "unavailable", message: "the scripts have different configurations; use one command per project" };
  }
  const [version, execPath] = await probeDeno(command.executable);
  if (
    version === undefined ||
    execPath === undefined ||
    version.localeCompare(DENO_VERSION_MIN, "en", { numeric: true }) < 0
  ) {
    const found = version ?? "none in the project or on the PATH";
    return { kind: "unavailable", message: `install Deno ${DENO_VERSION_MIN} or newer (found ${found})` };
  }
  using temporary = mkdtempDisposableSync(join(tmpdir(), "kvorum-script-"));
  const parent: NodeParent = {
    execPath: process.execPath,
    variables: Object.keys(process.env),
    monotonicOriginMs: measureHrtimeOriginMs(),
    resultFile: join(temporary.path, "attempt.json"),
  };
  const child = spawn(execPath, [...command.args, DENO_MAIN.href, pathToFileURL(PROGRAM).href, ...argv], {
    stdio: "inherit",
    env: { ...process.env, DENO_NO_UPDATE_CHECK: "1", [NODE_PARENT_VARIABLE]: JSON.stringify(parent) },
  });
  // On Windows the child gets Ctrl-C from the console, and kill() would end it at once.
  const forward = (signal: NodeJS.Signals): boolean => process.platform !== "win32" && child.kill(signal);
  for (const signal of SIGNALS) {
    process.on(signal, forward);
  }
  try {
    const [code, signal]: readonly (number | NodeJS.Signals | null)[] = await once(child, "exit");
    context.setExitCode((typeof signal === "string" ? convertProcessSignalToExitCode(signal) : code) as ExitCode);
    if (existsSync(parent.resultFile)) {
      const attempt: Attempt = JSON.parse(readFileSync(parent.resultFile, "utf8"));
      if (attempt.kind === "started" && code === 0) {
        reportNoVerdict(context);
      }
      return attempt;
    }
    return signal === null
      ? { kind: "unavailable", message: "it did not start with the project's configuration, and printed why" }
      : { kind: "ended" };
  } finally {
    for (const signal of SIGNALS) {
      process.off(signal, forward);
    }
  }
}

/** Its version and its binary; empty if it does not start. The command may be npm's launcher, which passes no signal on. */
async function probeDeno(executable: string): Promise<readonly string[]> {
  const args = ["eval", "--no-config", "console.log(JSON.stringify([Deno.version.deno, Deno.execPath()]))"];
  return await promisify(execFile)(executable, args, { env: { ...process.env, DENO_NO_PACKAGE_JSON: "1" } })
    .then(({ stdout }) => JSON.parse(stdout))
    .catch(() => []);
}
