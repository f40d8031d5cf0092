// kvorum scenario describe: a scenario's description, steps and expectations, without running it.

import { formatExactMs } from "@kvorum/base";
import { loadTopology } from "@kvorum/cluster";
import { findScenario } from "@kvorum/scenario/find";
import { type LoadedScenario, loadOnTopology, shownPath } from "@kvorum/scenario/loading";
import { importScripts } from "@kvorum/scripts";
import { votersOf } from "@kvorum/wan";
import type { CliContext } from "../../frame/cli-context.ts";
import type { CommandReport } from "../../frame/run-command.ts";
import type { Paint } from "../../output/paint.ts";
import { durationMsOf, expectationTexts, phaseText, stepText, workloadText } from "./scenario-texts.ts";

/** @throws KvorumError invalid_config, invalid_argument — as loadOnTopology */
export async function describeScenario(
  { directory, paint }: CliContext,
  name: string,
  named?: string,
): Promise<CommandReport> {
  const file = findScenario(directory, name);
  const loaded = await loadOnTopology(
    file,
    importScripts,
    named === undefined ? undefined : loadTopology(directory, named),
  );
  const { scenario, topology, mapping } = loaded;
  // The comment of a built-in file explains its results with the distances of `deploy`.
  const header = mapping === undefined ? headerOf(loaded.text) : `${scenario.description}\n`;
  const notes = mapping?.notes ?? [];
  return {
    document: { file, header, ...scenario, topology, isPlayed: loaded.play !== null, ...(mapping && { notes }) },
    text: [
      titleText(loaded, file, paint),
      header,
      notes.map((it) => `${it}\n`).join(""),
      ...sectionTexts(loaded, paint),
    ]
      .filter((part) => part !== "")
      .join("\n"),
  };
}

/** A file's leading comment, without comment markers and the editor directive; ends with a newline unless empty. */
export function headerOf(text: string): string {
  const lines = text.replace(/^---\n/, "").split("\n");
  const end = lines.findIndex((line) => !/^(#|\/\/)/.test(line));
  const summary = lines
    .slice(0, end < 0 ? lines.length : end)
    .filter((line) => !line.includes("yaml-language-server:"))
    .map((line) => line.replace(/^(#|\/\/) ?/, ""))
    .join("\n")
    .trim();
  return summary === "" ? "" : `${summary}\n`;
}

function titleText({ scenario, play }: LoadedScenario, file: string, paint: Paint): string {
  const { name, title, clocks, seed } = scenario;
  const facts = [
    `on ${clocks.join(" and ")}`,
    formatExactMs(durationMsOf(scenario)),
    `seed ${seed}`,
    ...(play === null ? [] : ["plays itself"]),
    shownPath(file),
  ];
  return `${paint.strong(title === undefined ? name : `${name}: ${title}`)}\n${paint.faint(facts.join(" · "))}\n`;
}

function sectionTexts({ scenario, topology }: LoadedScenario, paint: Paint): readonly string[] {
  const section = (title: string, lines: readonly string[]): string =>
    lines.length === 0 ? "" : `${paint.strong(title)}\n${lines.map((line) => `  ${line}\n`).join("")}`;
  const voters: readonly string[] = votersOf(topology);
  const names = scenario.workloads.map(({ name, kind }, i) => name ?? `${kind}-${i + 1}`);
  return [
    section(
      `topology ${topology.name}`,
      topology.regions.map(({ region, datacenters }) => {
        const role = datacenters.some((datacenter) => voters.includes(datacenter)) ? "voters" : "learners";
        return `${region}: ${datacenters.join(", ")} (${role})`;
      }),
    ),
    section(
      "phases",
      scenario.phases.map((phase) => `${phase.name}: ${phaseText(phase)}`),
    ),
    section(
      "workloads",
      scenario.workloads.map((workload, i) => `${names[i]}: ${workloadText(workload)}`),
    ),
    section("timeline", scenario.timeline.map(stepText)),
    section("expectations", expectationTexts(scenario)),
  ];
}
