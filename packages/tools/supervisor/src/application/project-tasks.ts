// The tasks and permission sets of deno.json, and the scripts of package.json.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { parse } from "jsonc-parser";
import { z } from "zod";

export interface Task {
  readonly command: string;
  readonly dependencies: readonly string[];
}

export interface Project {
  readonly directory: string;
  readonly name: string;
  /** The paths of its workspace's members. Their last part may have wildcards. */
  readonly members: readonly string[];
  readonly tasks: ReadonlyMap<string, Task>;
  /** The hosts that a permission set allows; true: all. */
  readonly netOfSet: (name: string) => readonly string[] | boolean;
}

const taskSchema = z.union([
  z.string().transform((command) => ({ command, dependencies: [] })),
  z.object({ command: z.string().default(""), dependencies: z.array(z.string()).default([]) }),
]);
const hostsSchema = z.union([z.boolean(), z.array(z.string())]).default(false);
const setSchema = z.object({
  all: z.boolean().default(false),
  net: z.union([hostsSchema, z.object({ allow: hostsSchema }).transform(({ allow }) => allow)]),
});
const membersSchema = z
  .union([z.array(z.string()), z.object({ members: z.array(z.string()) }).transform(({ members }) => members)])
  .catch([]);
const configSchema = z.object({
  name: z.string().catch(""),
  workspace: membersSchema,
  workspaces: membersSchema,
  tasks: z.record(z.string(), taskSchema).default({}),
  scripts: z.record(z.string(), z.string()).default({}),
  permissions: z.record(z.string(), setSchema).catch({}),
});

/** The nearest project at or above the directory that satisfies `isWanted`. */
export function findProject(directory: string, isWanted: (project: Project) => boolean): Project | undefined {
  const project = readProject(directory);
  if (project !== undefined && isWanted(project)) {
    return project;
  }
  return dirname(directory) === directory ? undefined : findProject(dirname(directory), isWanted);
}

export function membersOf({ directory, members }: Project): readonly Project[] {
  return members.flatMap((member) => {
    const parent = join(directory, dirname(member));
    const names = existsSync(parent) ? readdirSync(parent).filter((name) => matches(basename(member), name)) : [];
    return names.flatMap((name) => readProject(join(parent, name)) ?? []);
  });
}

/** @param pattern a name in which `*` stands for any text */
export function matches(pattern: string, name: string): boolean {
  return new RegExp(`^${pattern.replace(/[^\w*]/g, "\\$&").replaceAll("*", ".*")}$`).test(name);
}

/** @param denoConfigs file names; of two, the later one decides */
export function readProject(
  directory: string,
  denoConfigs: readonly string[] = ["deno.jsonc", "deno.json"],
): Project | undefined {
  const configs = ["package.json", ...denoConfigs].flatMap((file) => readConfig(join(directory, file)) ?? []);
  const project: Project = {
    directory,
    name: configs.findLast(({ name }) => name !== "")?.name ?? "",
    members: [...new Set(configs.flatMap(({ workspace, workspaces }) => [...workspace, ...workspaces]))],
    tasks: new Map(configs.flatMap(({ tasks, scripts }) => [...tasksOfScripts(scripts), ...Object.entries(tasks)])),
    netOfSet: (name) => {
      const set = configs.at(-1)?.permissions[name];
      return set !== undefined && (set.net || set.all);
    },
  };
  return configs.length > 0 ? project : undefined;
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
    return configSchema.parse(
      parse(readFileSync(file, "utf8").replace(/^\uFEFF/, ""), [], { allowTrailingComma: true }),
    );
  } catch {
    return undefined; // Deno and npm report what is wrong with their configuration
  }
}
