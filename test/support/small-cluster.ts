// The cheapest real cluster with a remote region: one process in Virginia and one in Frankfurt.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { TOPOLOGY } from "../operations/security/topology.ts";
import { firstLine, type UpDocument, type Workplace } from "./kvorum.ts";

export interface SmallCluster extends UpDocument {
  /** The console's URL. */
  readonly console: string;
}

/** Runs until the workplace is disposed. */
export async function startSmallCluster(workplace: Workplace): Promise<SmallCluster> {
  const file = join(workplace.directory, "topology.json");
  writeFileSync(file, JSON.stringify(TOPOLOGY));
  return JSON.parse(await firstLine(workplace.start("up", "--topology", file, "--json"))) as SmallCluster;
}
