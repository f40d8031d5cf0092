// kvorum compose ps: the containers that `compose down` would remove.
import {
  type ComposeDirectory,
  type Container,
  readComposeDirectory,
  releaseAdvice,
  requireEngine,
} from "@kvorum/launchers";
import type { Column } from "@kvorum/report/table";
import type { CliContext } from "../../frame/cli-context.ts";
import type { CommandReport } from "../../frame/run-command.ts";
import { formatTable } from "../../output/table.ts";

const COLUMNS: readonly Column[] = ["service", "container", "state", "ports"].map((title) => ({
  title,
  align: "left",
}));

export function composePs(context: CliContext): CommandReport {
  requireEngine(context.directory);
  const directory = readComposeDirectory(context.directory);
  const containers = sortedByName(directory.containers).map(({ service, name, project, state, health, ports }) => ({
    service,
    name,
    project,
    state,
    health,
    ports,
  }));
  const rows = containers.map(({ service, name, state, health, ports }) => [
    service,
    name,
    health === null ? state : `${state} (${health})`,
    [...new Set(ports.map(({ host, published }) => `${host}:${published}`))].join(", "),
  ]);
  return {
    document: { ok: true, directory: directory.path, containers },
    text: rows.length === 0 ? `${noContainersText(directory)}\n` : formatTable(COLUMNS, rows, context.paint),
  };
}

export function sortedByName(containers: readonly Container[]): readonly Container[] {
  return containers.toSorted((a, b) => a.name.localeCompare(b.name));
}

/** Names the engine's other clusters, one of which the user may have meant. */
export function noContainersText({ path, projects, foreign }: ComposeDirectory): string {
  const others = foreign
    .filter(({ isDatacenter }) => isDatacenter)
    .map(
      ({ project, directory }) => `  the Compose project ${project} has a cluster, which was started in ${directory}`,
    );
  const advice = projects
    .filter((project) => foreign.some((it) => it.isDatacenter && it.project === project))
    .flatMap((project) => releaseAdvice({ project, path }).map((line) => `  ${line}`));
  return [`kvorum has no containers in ${path} (Compose project ${projects[0]})`, ...new Set(others), ...advice].join(
    "\n",
  );
}
