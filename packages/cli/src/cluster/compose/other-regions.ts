// What to tell a user who asks for a Compose cluster in a directory that has one of other regions. Each set of datacenters has its own
// volumes, so the new cluster would be empty, and it would need the ports of the old one.
import { dirname, join } from "node:path";
import { formatList, shellWord } from "@kvorum/base";
import {
  COMPOSE_FILE_NAME,
  COMPOSE_UP,
  type DirectoryCluster,
  type DirectoryClusters,
  digestOf,
  type Members,
  type PrintedFile,
  topologyOptionOf,
} from "@kvorum/launchers";
import type { Topology } from "@kvorum/wan";

export interface WantedCluster {
  readonly topology: Topology;
  /** The command that starts it. */
  readonly up: string;
  /** The user has accepted that it starts without the data of the others. */
  readonly isEmptyAccepted: boolean;
  /** What a plain `kvorum compose up` starts. */
  readonly file?: PrintedFile | undefined;
}

export interface OtherRegions {
  readonly message: string;
  readonly remedy: string;
}

/** Null if the wanted cluster can start. */
export function findOtherRegions({ clusters, path }: DirectoryClusters, wanted: WantedCluster): OtherRegions | null {
  const others = clusters.filter(({ topology }) => digestOf(topology) !== digestOf(wanted.topology));
  const isNew = others.length === clusters.length;
  const started = others.find(({ containers }) => containers.length > 0);
  const other = started ?? (isNew && !wanted.isEmptyAccepted ? others[0] : undefined);
  if (other === undefined) {
    return null;
  }
  const found = regionsOf(other.topology);
  const asked = regionsOf(wanted.topology);
  const state = started === undefined ? "It is down, and its volumes have its data." : "Its containers still exist.";
  const difference = found === asked ? "with other datacenters than the new one" : `and the new one is of ${asked}`;
  const message = `${path} already has a cluster of ${found}, ${difference}. ${state} A cluster's data does not move by itself.`;
  const resume = resumeCommandOf(other, wanted);
  const down = started === undefined ? [] : ["npx kvorum compose down"];
  const { file } = wanted;
  const isFileInTheWay = file?.isUnedited === false && digestOf(file.topology) !== digestOf(wanted.topology);
  const move = isFileInTheWay ? [moveAwayCommandOf(file)] : [];
  const upBeside = [...move, isNew ? `${wanted.up} --empty` : wanted.up];
  const steps = {
    "to keep using it": [resume],
    "to copy its records to the new regions, and keep its volumes (add --database for each named database; queue messages are not copied)":
      [
        ...(other.containers.some(({ ports }) => ports.length > 0) ? [] : [resume]),
        "npx kvorum export kvorum-records.ndjson --cluster compose",
        "npx kvorum compose down",
        ...upBeside,
        "npx kvorum import kvorum-records.ndjson --cluster compose",
      ],
    [`to start the new regions ${isNew ? "empty" : "with their own earlier data"}, and keep its volumes`]: [
      ...down,
      ...upBeside,
    ],
    [`to discard its data${clusters.length > 1 ? `, and that of this directory's other clusters` : ""}`]: [
      "npx kvorum compose down --volumes",
      ...move,
      wanted.up,
    ],
  };
  const lines = Object.entries(steps).flatMap(([goal, commands]) => [`${goal}:`, ...commands.map((it) => `  ${it}`)]);
  return { message, remedy: lines.join("\n") };
}

/** Null if there are none. */
export function uncertainVolumesText({ uncertainVolumes }: DirectoryClusters): string | null {
  return uncertainVolumes.length === 0
    ? null
    : `these volumes may have the data of a cluster from another topology file, and are left as they are: ${formatList(uncertainVolumes)}`;
}

/** For a file that `kvorum compose up` must not replace. */
export function moveAwayCommandOf({ path }: PrintedFile): string {
  // Without a file there, the next `up` would write one in the current directory.
  const mark = dirname(path) === "." ? "" : ` && touch ${shellWord(join(dirname(path), COMPOSE_FILE_NAME))}`;
  return `mv ${shellWord(path)} ${shellWord(`${path}.old`)}${mark}`;
}

export function regionsOf({ regions }: Members): string {
  return regions.map(({ region }) => region).join();
}

function resumeCommandOf({ topology }: DirectoryCluster, { file }: WantedCluster): string {
  if (file !== undefined && digestOf(file.topology) === digestOf(topology)) {
    return COMPOSE_UP;
  }
  return `${COMPOSE_UP} --topology ${shellWord(topologyOptionOf(topology) ?? "ITS_TOPOLOGY_FILE")}`;
}
