// Compiles a few files against Deno's own types, as the installed deno prints them, beside ours.
import { execFile } from "node:child_process";
import { mkdtemp, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
/** What deno prints is 1 MB of types. */
const OUTPUT_BYTES_MAX = 8 * 1024 * 1024;

/** All compiler errors, one per line as "FILE: CODE: message", without positions. */
export async function checkTypes(files: Readonly<Record<string, string>>): Promise<readonly string[]> {
  const directory = await mkdtemp(join(tmpdir(), "kvorum-deno-types-"));
  try {
    await symlink(join(ROOT, "node_modules"), join(directory, "node_modules"), "junction");
    const { stdout: denoTypes } = await run("deno/bin.cjs", ["types", "--unstable-kv"]);
    const config = {
      extends: join(ROOT, "tsconfig.json"),
      compilerOptions: { typeRoots: [join(ROOT, "node_modules/@types")], noUnusedLocals: false },
      include: ["*.ts"],
    };
    const all = {
      ...files,
      "deno.d.ts": denoTypes,
      "tsconfig.json": JSON.stringify(config),
      "package.json": JSON.stringify({ type: "module" }),
    };
    for (const [name, text] of Object.entries(all)) {
      await writeFile(join(directory, name), text);
    }
    const { stdout } = await run("typescript/bin/tsc", ["--pretty", "false", "-p", directory]);
    return errorsIn(stdout);
  } finally {
    await rm(directory, { recursive: true });
  }
}

/** Explanations of an error are indented lines below it. */
function errorsIn(output: string): readonly string[] {
  const lines = output.split(/\r?\n/).filter((line) => /^\S/.test(line));
  return lines.map((line) => line.replace(/^(?:.*\/)?([^/(]+)\(\d+,\d+\): error /, "$1: "));
}

/**
 * The compiler exits with 1 or 2 if it finds errors; any other failure is thrown.
 * @param script below node_modules: the launchers in .bin need a shell on Windows
 */
async function run(script: string, parameters: readonly string[]): Promise<{ readonly stdout: string }> {
  const words = [join(ROOT, "node_modules", script), ...parameters];
  try {
    return await promisify(execFile)(process.execPath, words, { maxBuffer: OUTPUT_BYTES_MAX });
  } catch (error) {
    if (error instanceof Error && "stdout" in error && typeof error.stdout === "string" && error.stdout !== "") {
      return { stdout: error.stdout };
    }
    throw error;
  }
}
