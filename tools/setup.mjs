// Makes a bare clone ready, then runs the rest of the command line: `node tools/setup.mjs kvorum demo --seed 7`.
// With `--omit=dev` first, a bare clone gets no development tools; the next run without it adds them.
//
// It runs before anything is installed, and must load on an older Node to refuse it, so it is plain JavaScript and imports
// only Node's own modules. With nothing to do it says nothing. It is not an installer: npm does the work.
import { spawn } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { constants } from "node:os";
import { basename, delimiter, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const nodeMajorMin = 26;
// npm writes its two lock files together; a smaller time difference does not indicate a dependency change.
const lockFileSlackMs = 5_000;
// The interval of npm progress messages. On a terminal the line is redrawn.
const progressIntervalMs = process.stderr.isTTY ? 500 : 5_000;
const forwardedSignals = ["SIGINT", "SIGTERM", "SIGHUP"];
// `npm ci` empties node_modules, which running processes may be using, so it is used only for a fresh install.
const installs = {
  runtime: { things: "the packages that it runs on", attempts: ["ci", "install"], flag: "--omit=dev" },
  all: { things: "the packages that it needs", attempts: ["ci", "install"], flag: "--include=dev" },
  tools: { things: "the development tools", attempts: ["install"], flag: "--include=dev" },
  changes: { things: "packages that have changed", attempts: ["install"], flag: "--include=dev" },
};

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const modules = join(root, "node_modules");
const installedLock = join(modules, ".package-lock.json");
const omitsDev = process.argv[2] === "--omit=dev";

requireNode();
const need = installNeeded();
if (need !== null) {
  await install(need);
}
provideEntryPoints();
const [command, ...commandArguments] = process.argv.slice(omitsDev ? 3 : 2);
if (command !== undefined) {
  run(command, commandArguments);
}

function requireNode() {
  if (Number.parseInt(process.versions.node, 10) < nodeMajorMin) {
    fail(`kvorum needs Node ${nodeMajorMin} or newer, this is ${process.version}: install it from https://nodejs.org`);
  }
}

/** A key of `installs`, or null if nothing is missing. */
function installNeeded() {
  if (!existsSync(installedLock)) {
    return omitsDev ? "runtime" : "all";
  }
  if (!omitsDev && hasDevPackages(join(root, "package-lock.json")) && !hasDevPackages(installedLock)) {
    return "tools";
  }
  const wantedAtMs = statSync(join(root, "package-lock.json")).mtimeMs;
  return wantedAtMs > statSync(installedLock).mtimeMs + lockFileSlackMs ? "changes" : null;
}

function hasDevPackages(lockFile) {
  return Object.values(JSON.parse(readFileSync(lockFile, "utf8")).packages ?? {}).some(({ dev }) => dev === true);
}

async function install(what) {
  const { things, attempts, flag } = installs[what];
  const startedAtMs = Date.now();
  process.stderr.write(`Setting up kvorum, once: npm installs ${things}, into node_modules.\n`);
  let isInstalled = false;
  const progress = setInterval(() => printProgress(startedAtMs), progressIntervalMs);
  // The package's build is for installs; a clone runs its sources.
  for (const attempt of attempts) {
    isInstalled ||= await npm([attempt, flag, "--ignore-scripts"]);
  }
  clearInterval(progress);
  clearLine();
  if (!isInstalled) {
    fail("npm could not install the dependencies (see its message above); the registry must be reachable");
  }
  process.stderr.write(`Set up in ${Math.round((Date.now() - startedAtMs) / 1000)} s.\n`);
}

/**
 * In the clone, `import "kvorum"` resolves to the build, which is skipped here. Until `npm run build` replaces them, these files
 * load the sources.
 */
function provideEntryPoints() {
  const built = join(root, "packages", "kvorum", "dist");
  const sources = join(root, "packages", "kvorum", "src");
  if (existsSync(join(built, "kvorum.js")) || !existsSync(sources)) {
    return;
  }
  const { exports } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const files = Object.values(exports).filter((file) => file.endsWith(".js"));
  for (const name of files.map((file) => basename(file, ".js"))) {
    const text = `// Written by tools/setup.mjs, and replaced by the build.
import "../../../tools/require-node.mjs";
export * from "../src/${name}.ts";
`;
    try {
      mkdirSync(built, { recursive: true });
      writeFileSync(join(built, `${name}.js`), text);
    } catch {
      // The command still works in a read-only clone.
    }
  }
}

function printProgress(startedAtMs) {
  const seconds = Math.round((Date.now() - startedAtMs) / 1000);
  clearLine();
  process.stderr.write(`  ${countPackages()} packages after ${seconds} s${process.stderr.isTTY ? "" : "\n"}`);
}

function clearLine() {
  if (process.stderr.isTTY) {
    process.stderr.write("\r\u001b[2K");
  }
}

/** Counts only unpacked packages, because npm creates all directories first. */
function countPackages() {
  const directoriesIn = (directory) =>
    existsSync(directory) ? readdirSync(directory).map((name) => join(directory, name)) : [];
  const directories = directoriesIn(modules).flatMap((directory) =>
    basename(directory)[0] === "@" ? directoriesIn(directory) : [directory],
  );
  return directories.filter((directory) => existsSync(join(directory, "package.json"))).length;
}

/** Avoids the shell, which would split paths with spaces and interpret the user's arguments. Only npm.cmd needs one. */
function resolveCommand(command, args) {
  const npmScript = process.env.npm_execpath ?? "";
  if (command === "node" || command === "kvorum") {
    const program = command === "kvorum" ? [join(root, "packages", "cli", "bin", "kvorum.mjs")] : [];
    return { file: process.execPath, list: [...program, ...args], shell: false };
  }
  if (command === "npm" && /npm-cli\.(c?js|mjs)$/.test(npmScript)) {
    return { file: process.execPath, list: [npmScript, ...args], shell: false };
  }
  return { file: command, list: args, shell: command === "npm" && process.platform === "win32" };
}

/** Whether npm succeeded. Inside an npm script the npm that runs it is used, else the one on PATH. */
function npm(npmArguments) {
  const args = [...npmArguments, "--no-audit", "--no-fund", "--loglevel=error", "--no-progress"];
  const { file, list, shell } = resolveCommand("npm", args);
  // stdout belongs to the command that runs afterwards: what npm prints goes to stderr.
  const child = spawn(file, list, { cwd: root, stdio: ["ignore", 2, 2], shell });
  const end = (signal) => {
    child.kill(signal);
    clearLine();
    process.exit(128 + constants.signals[signal]);
  };
  for (const signal of forwardedSignals) {
    process.on(signal, end);
  }
  return new Promise((resolve) => {
    child.on("error", () => resolve(false));
    child.on("exit", (code) => resolve(code === 0));
  }).finally(() => {
    for (const signal of forwardedSignals) {
      process.off(signal, end);
    }
  });
}

function run(command, args) {
  const { file, list, shell } = resolveCommand(command, args);
  const path = `${join(modules, ".bin")}${delimiter}${process.env.PATH ?? ""}`;
  const child = spawn(file, list, {
    stdio: "inherit",
    env: { ...process.env, PATH: path },
    shell,
  });
  for (const signal of forwardedSignals) {
    process.on(signal, () => child.kill(signal));
  }
  child.on("error", (error) => fail(`cannot run ${file}: ${error.message}`));
  child.on("exit", (code, signal) => {
    process.exitCode = code ?? 128 + (constants.signals[signal] ?? 0);
  });
}

function fail(message) {
  process.stderr.write(`${message}\n`);
  process.exit(3);
}
