// Whole commands and programs, from their start to their exit, each beside the simplest program that does the same.
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { rm, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { KvorumError } from "@kvorum/base";
import { findDeno, hasReferenceEngine } from "../kv-connect/find-peers.ts";
import type { Comparison, Side, System } from "./compare.ts";
import { DENO_RUN, NO_DENO, NO_REFERENCE, type Systems } from "./systems.ts";

/** The published entry point, whose loading is a part of a program's start. */
const PACKAGE_ENTRY = new URL("../../../../kvorum/dist/index.js", import.meta.url);

const CLUSTER_LINK = "./cluster";

/** Paths are relative to the directory of the side. */
interface Command {
  readonly argv: readonly string[];
  /** Removed before each run. */
  readonly output?: string;
  /** Runs first, unmeasured, if its output does not exist. */
  readonly input?: Command;
  /** Written first, if they do not exist. */
  readonly files?: Readonly<Record<string, () => string>>;
}

/** One feature as each side does it. */
interface CommandTask {
  readonly kvorum: Command;
  readonly peer: Command;
}

const INPUTS = [
  { name: "1,000 objects of 1 kB", records: 1_000, title: "Ceramic teapot number" },
  { name: "100,000 objects of 1 kB", records: 100_000, title: "Ceramic teapot number" },
  { name: "20,000 objects with Unicode", records: 20_000, title: "Чайник 急須 🫖" },
];

const DENO_IMPORT = `
  import { createReadStream } from "node:fs";
  import { createInterface } from "node:readline";
  using kv = await Deno.openKv(Deno.args[1]);
  let [atomic, count] = [kv.atomic(), 0];
  for await (const line of createInterface({ input: createReadStream(Deno.args[0]) })) {
    const { key, value } = JSON.parse(line);
    atomic.set(key, value);
    if (++count % 500 === 0) {
      await atomic.commit();
      atomic = kv.atomic();
    }
  }
  await atomic.commit();`;

const DENO_EXPORT = `
  import { createWriteStream } from "node:fs";
  import { pipeline } from "node:stream/promises";
  using kv = await Deno.openKv(Deno.args[0]);
  await pipeline(async function* () {
    let text = "";
    for await (const entry of kv.list({ prefix: [] }, { batchSize: 500 })) {
      text += JSON.stringify(entry) + "\\n";
      if (text.length > 1e6) {
        yield text;
        text = "";
      }
    }
    yield text;
  }, createWriteStream(Deno.args[1], { flush: true }));`;

const SQLITE_COPY = `
  import { DatabaseSync } from "node:sqlite";
  new DatabaseSync(process.argv[2]).prepare("VACUUM INTO ?").run(process.argv[3]);`;

/** @param cliProgram the path of the `kvorum` program */
export function commandComparisons(systems: Systems, cliProgram: string): readonly Comparison<CommandTask>[] {
  const kvorum = [process.execPath, cliProgram];
  const deno = findDeno();
  const system = (name: string, side: keyof CommandTask, missing?: string | false): System<CommandTask> => ({
    name,
    start: async () => missing || commandSide(side, { cwd: await systems.createDirectory(), signal: systems.signal }),
  });
  const onCluster: System<CommandTask> = {
    name: "command",
    start: async (stack) => {
      const { record, pids } = await systems.cluster(stack, 1);
      const cwd = await systems.createDirectory();
      await symlink(record.directory, join(cwd, CLUSTER_LINK));
      return { ...commandSide("kvorum", { cwd, signal: systems.signal }), pids: () => pids };
    },
  };
  const bulk = INPUTS.map((input) => ({ input, tasks: bulkTasks(input, { kvorum, deno: [deno ?? "", ...DENO_RUN] }) }));
  const bulkFeatures = (...commands: readonly (keyof ReturnType<typeof bulkTasks>)[]) =>
    bulk.flatMap(({ input, tasks }) =>
      commands.map((command) => ({ name: `${command} ${input.name}`, task: tasks[command], warmupWindows: 0 })),
    );
  return [
    {
      interfaces: [onCluster],
      peer: system("an empty Node", "peer"),
      features: [
        ["--help"],
        ...[["get", '["a"]'], ["list"], ["status"]].map((args) => [...args, "--cluster", CLUSTER_LINK]),
      ].map((args) => ({
        name: `kvorum ${args[0]}`,
        task: { kvorum: { argv: [...kvorum, ...args] }, peer: script([process.execPath], { name: "empty", text: "" }) },
      })),
    },
    {
      interfaces: [system("embedded", "kvorum")],
      peer: system("@deno/kv", "peer", !hasReferenceEngine() && NO_REFERENCE),
      features: [{ name: "start and one get", task: startTask() }],
    },
    {
      interfaces: [system("command", "kvorum")],
      peer: system("a Deno script", "peer", deno === null && NO_DENO),
      features: bulkFeatures("import", "export"),
    },
    {
      interfaces: [system("command", "kvorum")],
      peer: system("SQLite's copy", "peer", deno === null && NO_DENO),
      features: bulkFeatures("backup", "restore"),
    },
  ];
}

function startTask(): CommandTask {
  const get = 'const kv = await openKv("./store"); await kv.get(["a"]); kv.close();';
  const load = `import { createRequire } from "node:module";
    const { openKv } = createRequire(${JSON.stringify(import.meta.url)})("@deno/kv");`;
  return {
    kvorum: script([process.execPath], { name: "get", text: `import { openKv } from "${PACKAGE_ENTRY}"; ${get}` }),
    peer: script([process.execPath], { name: "get", text: `${load} ${get}` }),
  };
}

function bulkTasks(
  input: (typeof INPUTS)[number],
  { kvorum, deno }: Readonly<Record<"kvorum" | "deno", readonly string[]>>,
): Readonly<Record<"import" | "export" | "backup" | "restore", CommandTask>> {
  const [lines, store, backup] = [`${input.records}.ndjson`, `./${input.records}`, `./${input.records}.backup`];
  const files = { [lines]: () => linesOf(input) };
  const output = "./output";
  const imported = { argv: [...kvorum, "import", lines, "--embedded", store], files, output: store };
  const backedUp = { argv: [...kvorum, "backup", backup, "--embedded", store], input: imported, output: backup };
  const denoImport = script(deno, { name: "import", text: DENO_IMPORT }, lines, store);
  const peerImported = { ...denoImport, files: { ...denoImport.files, ...files }, output: store };
  const fromStore = { input: peerImported, output };
  const copied = { ...script([process.execPath], { name: "copy", text: SQLITE_COPY }, store, output), ...fromStore };
  return {
    import: { kvorum: imported, peer: peerImported },
    export: {
      kvorum: { argv: [...kvorum, "export", output, "--embedded", store], input: imported, output },
      peer: { ...script(deno, { name: "export", text: DENO_EXPORT }, store, output), ...fromStore },
    },
    backup: { kvorum: backedUp, peer: copied },
    restore: {
      kvorum: { argv: [...kvorum, "restore", backup, "--embedded", "--data", output], input: backedUp, output },
      peer: copied,
    },
  };
}

function linesOf({ records, title }: (typeof INPUTS)[number]): string {
  const items = Array.from({ length: 8 }, (_, i) => ({
    sku: `SKU-${i}-BLUE`,
    title: `${title} ${i}`,
    price: 12.5 + i,
    quantity: i,
    inStock: true,
    tags: ["kitchen", "gift"],
  }));
  const lineOf = (id: number): string => JSON.stringify({ key: ["order", id], value: { id, status: "paid", items } });
  return Array.from({ length: records }, (_, id) => `${lineOf(id)}\n`).join("");
}

function script(
  runtime: readonly string[],
  { name, text }: Record<"name" | "text", string>,
  ...args: string[]
): Command {
  return { argv: [...runtime, `${name}.mjs`, ...args], files: { [`${name}.mjs`]: () => text } };
}

interface RunOptions {
  readonly cwd: string;
  readonly signal: AbortSignal;
}

function commandSide(side: keyof CommandTask, options: RunOptions): Side<CommandTask> {
  return {
    pids: () => [],
    prepare: (task) => prepare(task[side], options),
    run: (task) => run(task[side], options).then(() => 1),
  };
}

async function prepare({ input, files = {} }: Command, options: RunOptions): Promise<void> {
  for (const [name, createText] of Object.entries(files)) {
    if (!existsSync(join(options.cwd, name))) {
      await writeFile(join(options.cwd, name), createText());
    }
  }
  if (input?.output !== undefined && !existsSync(join(options.cwd, input.output))) {
    await prepare(input, options);
    await run(input, options);
  }
}

/** @throws KvorumError internal — the command failed */
async function run({ argv: [file = "", ...args], output }: Command, options: RunOptions): Promise<void> {
  if (output !== undefined) {
    await rm(join(options.cwd, output), { recursive: true, force: true });
  }
  await promisify(execFile)(file, args, options).catch((cause: Error) => {
    throw new KvorumError("internal", `measuring a command failed: ${cause.message.trim()}`, { cause });
  });
}
