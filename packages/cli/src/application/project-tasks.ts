// The tasks and permission sets of deno.json, and the scripts of package.json.
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";

export interface Task {
  readonly command: string;
  readonly dependencies: readonly string[];
}

export interface Project {
  readonly directory: string;
  readonly tasks: ReadonlyMap<string, Task>;
  /** The hosts that a permission set allows; true: all. */
  readonly netOfSet: (name: string) => readonly string[] | boolean;
}

const JSON_STRING_OR_EXTRA = /("(?:\\.|[^"\\])*")|\/\/.*|\/\*[\s\S]*?\*\/|^\uFEFF/g;
const JSON_STRING_OR_TRAILING_COMMA = /("(?:\\.|[^"\\])*")|,(?=\s*[}\]])/g;

const taskSchema = z.union([
  z.string().transform((command) => ({ command, dependencies: [] })),
  z.object({ command: z.string().default(""), dependencies: z.array(z.string()).default([]) }),
]);
const hostsSchema = z.union([z.boolean(), z.array(z.string())]).default(false);
const setSchema = z.object({
  all: z.boolean().default(false),
  net: z.union([hostsSchema, z.object({ allow: hostsSchema }).transform(({ allow }) => allow)]),
});
const configSchema = z.object({
  tasks: z.record(z.string(), taskSchema).default({}),
  scripts: z.record(z.string(), z.string()).default({}),
  permissions: z.record(z.string(), setSchema).catch({}),
});

/** The nearest project at or above the directory that satisfies `isWanted`. */
export function findProject(directory: string, isWanted: (project: Project) => boolean): Project | undefined {
  const configs = ["package.json", "deno.jsonc", "deno.json"].flatMap(
    (file) => readConfig(join(directory, file)) ?? [],
  );
  const project: Project = {
    directory,
    tasks: new Map(configs.flatMap(({ tasks, scripts }) => [...tasksOfScripts(scripts), ...Object.entries(tasks)])),
    netOfSet: (name) => {
      const set = configs.at(-1)?.permissions[name];
      return set !== undefined && (set.net || set.all);
    },
  };
  if (configs.length > 0 && isWanted(project)) {
    return project;
  }
  return dirname(directory) === directory ? undefined : findProject(dirname(directory), isWanted);
}

/** A script of package.json runs between its `pre` and `post` scripts. */
function tasksOfScripts(scripts: Readonly<Record<string, string>>): readonly (readonly [string, Task])[] {
  return Object.entries(scripts).map(([name, script]) => {
    const [before = [], after = []] = [`pre${name}`, `post${name}`].map((other) =>
      other in scripts ? [`deno task ${other}`] : [],
    );
    return [name, { command: [...before, script, ...after].join(" && "), dependencies: [] }];
  });
}

function readConfig(file: string): z.infer<typeof configSchema> | undefined {
  try {
    const json = existsSync(file) ? readFileSync(file, "utf8") : "";
    return configSchema.parse(
      JSON.parse(json.replace(JSON_STRING_OR_EXTRA, "$1").replace(JSON_STRING_OR_TRAILING_COMMA, "$1")),
    );
  } catch {
    return undefined; // Deno and npm report what is wrong with their configuration
  }
}
