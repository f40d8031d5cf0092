// The datacenters and their addresses, as deploy/kubernetes/settings gives them to the CLI.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../../support/run-tool.ts";

export const SETTINGS_DIRECTORY = join(ROOT, "deploy", "kubernetes", "settings");

export const DATACENTERS: readonly Readonly<Record<"datacenter" | "region" | "host", string>>[] = JSON.parse(
  readFileSync(join(SETTINGS_DIRECTORY, "cluster.json"), "utf8"),
).datacenters;

/** The primary region first. */
export const REGIONS = [...Map.groupBy(DATACENTERS, ({ region }) => region)].map(([region, members]) => ({
  region,
  pods: members.map(({ datacenter }) => datacenter),
}));
