// Keeps the hook in the NODE_OPTIONS of child processes. `node-options` in .npmrc, cross-env and scripts replace the variable, and
// the application would then write to its real local database.
import { ChildProcess } from "node:child_process";
import { mapArguments } from "./deno-api.ts";
import { keepingNodeOptions, nodeOptionsOf } from "./protocol.ts";

const PREFIX = "NODE_OPTIONS=";

export function patchChildProcesses(preloadPath: string): void {
  const own = nodeOptionsOf(preloadPath);
  mapArguments(ChildProcess.prototype, "spawn", ([options]) => {
    const { envPairs = [], args = [] }: { readonly envPairs?: string[]; readonly args?: string[] } = Object(options);
    const given = envPairs.find((pair) => pair.startsWith(PREFIX))?.slice(PREFIX.length) ?? "";
    const pair = PREFIX + (given.includes(own) ? given : `${own} ${given}`);
    return [
      Object.assign(Object(options), {
        envPairs: [...envPairs.filter((other) => !other.startsWith(PREFIX)), pair],
        args: args.map((word, i) =>
          args[i - 1] === "-c" && /sh$/.test(args[0] ?? "") ? keepingNodeOptions(word) : word,
        ),
      }),
    ];
  });
}
