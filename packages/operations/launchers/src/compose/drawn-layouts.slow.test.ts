// Drawn trees of checkouts, packages and plain directories. The generator hands each directory its cluster while it descends, and the
// resolver must find that one by searching upwards, under every spelling. KVORUM_LAYOUT_SEEDS=1..300 draws more.
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createPrng } from "@kvorum/base";
import { createTestDirectory, seedsOf } from "@kvorum/runtime/testing";
import { topologyFrom } from "@kvorum/wan";
import { expect, onTestFinished, test, vi } from "vitest";
import { hasComposeCluster, readComposeCluster, readComposeDirectory } from "../index.ts";
import { composeFileOf } from "./compose-file.ts";

const DEPTH = 3;
const PRINTED = composeFileOf(topologyFrom("eastus"), { buildContext: "./kvorum", portOffset: 0 });

interface Cluster {
  readonly path: string;
  readonly project: string;
  readonly isStarted: boolean;
}

interface Layout {
  readonly starts: {
    readonly path: string;
    readonly typed: string;
    readonly cluster: Cluster | null;
    readonly reached: Cluster | null;
  }[];
  readonly containers: object[];
}

function drawLayout(root: string, seed: number): Layout {
  const prng = createPrng(seed);
  const pick = <T>(...items: readonly T[]): T => items[prng.integer(0, items.length - 1)] as T;
  const layout: Layout = { starts: [], containers: [] };
  let count = 0;
  const spell = (path: string): string => {
    const link = join(root, `link${count++}`);
    symlinkSync(path, link);
    return pick(path, `${path}/`, link);
  };
  const addCluster = (directory: string, name: string): Cluster => {
    const isNamed = pick(false, false, true);
    const path = isNamed ? join(directory, `${name}-infra`) : directory;
    const file = join(path, pick("compose.kvorum.yaml", "compose.yaml", "store.yml"));
    mkdirSync(path, { recursive: true });
    writeFileSync(file, PRINTED);
    writeFileSync(join(directory, ".env"), isNamed ? `COMPOSE_FILE=.${file.slice(directory.length)}\n` : "");
    const way = pick("down", "up", "up with -p");
    const project = way === "up with -p" ? `flag-${name}` : `${name}${isNamed ? "-infra" : ""}`;
    layout.containers.push(...(way === "down" ? [] : [inspectedOf({ project, file, directory: spell(path) })]));
    return { path, project, isStarted: way !== "down" };
  };
  const descend = (
    parent: string,
    above: { cluster: Cluster | null; reached: Cluster | null; isInProject: boolean },
    depth: number,
  ): void => {
    const name = `d${count++}`;
    const path = join(parent, name);
    const marker = pick(".git", "package.json", "package.json", "deno.json", "notes.txt", "notes.txt");
    mkdirSync(path);
    writeFileSync(join(path, marker), "{}");
    const isInProject = above.isInProject || marker !== "notes.txt";
    const inherited = marker === ".git" || isInProject !== above.isInProject ? null : above.cluster;
    const cluster = pick(true, false, false) ? addCluster(path, name) : inherited;
    const reached = cluster ?? (marker === ".git" ? null : above.reached);
    layout.starts.push({ path, typed: spell(path), cluster, reached });
    for (let left = depth < DEPTH ? pick(1, 2) : 0; left > 0; left--) {
      descend(path, { cluster, reached, isInProject }, depth + 1);
    }
  };
  descend(root, { cluster: null, reached: null, isInProject: false }, 0);
  return layout;
}

function inspectedOf({ project, file, directory }: Record<"project" | "file" | "directory", string>): object {
  const labels = { project, service: "eastus-a", "project.working_dir": directory, "project.config_files": file };
  return {
    Id: project,
    Config: {
      Labels: Object.fromEntries(Object.entries(labels).map(([name, text]) => [`com.docker.compose.${name}`, text])),
      Env: ["KVORUM_CLUSTER=compose", "KVORUM_DATACENTER=eastus-a", "KVORUM_TOPOLOGY=eastus"],
    },
    HostConfig: { PortBindings: { "7400/tcp": [{ HostPort: "7410" }], "8400/tcp": [{ HostPort: "8410" }] } },
  };
}

for (const seed of seedsOf("KVORUM_LAYOUT_SEEDS", "1..10")) {
  test(`compose directory: in layout ${seed}, every command means the same cluster`, ({ skip }) => {
    skip(process.platform === "win32", "the docker stub is a shell script");
    const root = createTestDirectory();
    onTestFinished(() => void vi.unstubAllEnvs());
    const { starts, containers } = drawLayout(root, seed);
    const stub = `case $1 in ps) printf 'id\\t\\n';; inspect) echo '${JSON.stringify(containers)}';; *) exit 1;; esac`;
    writeFileSync(join(root, "docker"), `#!/bin/sh\n${stub}\n`, { mode: 0o755 });
    vi.stubEnv("PATH", root);
    for (const { path, typed, cluster, reached } of starts) {
      const directory = readComposeDirectory(typed);
      const found = {
        startsIn: directory.path,
        removes: directory.containers.map(({ project }) => project),
        connectsTo: readComposeCluster(typed).site.project.project,
        isDefault: hasComposeCluster(typed),
      };
      expect(found, `${path} as ${typed}`).toEqual({
        startsIn: cluster?.path ?? path,
        removes: cluster?.isStarted ? [cluster.project] : [],
        connectsTo: reached?.project ?? "kvorum",
        isDefault: reached?.isStarted ?? false,
      });
    }
  });
}
