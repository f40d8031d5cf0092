// Writes the hook, with the configuration of one copy, to a file that the copy's processes preload.
import { execFile } from "node:child_process";
import { renameSync, writeFileSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { type HookConfig, nodeOptionsOf, type PortTable } from "@kvorum/preload/dev-protocol";
import { IS_CLONE, KVORUM_DIRECTORY, provideBuildTool } from "@kvorum/runtime/files";

const NODE_MAJOR_MIN = 26;

/** The published package includes the bundle. A clone builds it from its current sources, into `temporaryDirectory`. */
export async function readPreloadBundle(
  name: "dev-preload" | "replay-preload",
  temporaryDirectory: string,
): Promise<string> {
  const file = `${name}.cjs`;
  if (!IS_CLONE) {
    return await readFile(join(import.meta.dirname, file), "utf8");
  }
  const tsdown = await provideBuildTool("tsdown");
  const args = [tsdown, "--filter", name, "--out-dir", temporaryDirectory, "--no-clean"];
  await promisify(execFile)(process.execPath, args, { cwd: KVORUM_DIRECTORY });
  return await readFile(join(temporaryDirectory, file), "utf8");
}

/** @returns the value of NODE_OPTIONS that loads it */
export async function writePreload<Config extends HookConfig>(bundle: string, config: Config): Promise<string> {
  const source = `if (parseInt(process.versions.node) < ${NODE_MAJOR_MIN} && !process.versions.deno) {
  console.error("kvorum dev: needs Node ${NODE_MAJOR_MIN}; a process on Node " + process.versions.node + " is not connected to the cluster");
} else (function () {
${bundle}
exports.installHook(${JSON.stringify(config)});
})();
`;
  await writeFile(config.preloadPath, source, { mode: 0o600 });
  return nodeOptionsOf(config.preloadPath);
}

/** A hook may read it at any time. */
export function writePortTable(path: string, table: PortTable): void {
  writeFileSync(`${path}.new`, JSON.stringify(table));
  renameSync(`${path}.new`, path);
}
