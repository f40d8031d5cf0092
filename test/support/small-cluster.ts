// The cheapest real cluster with a remote region: one process in Virginia and one in Frankfurt.
import type { ChildProcess } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { TOPOLOGY } from "../operations/security/topology.ts";
import { firstLine, type UpDocument, type Workplace } from "./kvorum.ts";

export interface SmallCluster extends UpDocument {
  /** The console's URL. */
  readonly console: string;
  /** The command that serves the console. */
  readonly launcher: ChildProcess;
}

/** Runs until the workplace is disposed. */
export async function startSmallCluster(workplace: Workplace): Promise<SmallCluster> {
  const launcher = workplace.start("up", "--topology", writeSmallTopology(workplace), "--json");
  return { ...JSON.parse(await firstLine(launcher)), launcher };
}

/** @returns the file's path */
export function writeSmallTopology(workplace: Workplace): string {
  const file = join(workplace.directory, "topology.json");
  writeFileSync(file, JSON.stringify(TOPOLOGY));
  return file;
}
