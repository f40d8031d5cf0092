// kvorum scenario list | check | new: bundled scenarios and the user's own.

import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { basename, extname, isAbsolute, join, relative, sep } from "node:path";
import { pathToFileURL } from "node:url";
import { formatExactMs, KvorumError, shellWord } from "@kvorum/base";
import { TOPOLOGY_DEFAULT } from "@kvorum/cluster";
import { findScenario, LIBRARY_DIRECTORY, libraryFiles } from "@kvorum/scenario/find";
import { loadOnTopology, loadScenarioFile, requireMeasurable, shownPath } from "@kvorum/scenario/loading";
import { importScripts } from "@kvorum/scripts";
import type { CliContext } from "../../frame/cli-context.ts";
import type { CommandReport } from "../../frame/run-command.ts";
import { loadTopologyOption } from "../../frame/topology-option.ts";
import { formatTable } from "../../output/table.ts";
import { scenarioFromProfile } from "./scenario-from-profile.ts";
import { builtInText, isShortTemplate, scriptText, templateText, topologyReference } from "./scenario-templates.ts";
import { durationMsOf } from "./scenario-texts.ts";
import { notesOnScript } from "./script-notes.ts";

/** Lists the bundled scenarios. @throws KvorumError invalid_config — one of them does not load */
export async function listScenarios({ paint }: CliContext): Promise<CommandReport> {
  const scenarios = await Promise.all(
    libraryFiles().map(async (file) => {
      const { scenario } = await loadScenarioFile(file, importScripts);
      const { title = "", clocks } = scenario;
      return { name: basename(file, extname(file)), file, title, clocks, durationMs: durationMsOf(scenario) };
    }),
  );
  const table = formatTable(
    [
      { title: "scenario", align: "left" },
      { title: "clocks", align: "left" },
      { title: "load", align: "right" },
      { title: "what it shows", align: "left" },
    ],
    scenarios.map(({ name, title, clocks, durationMs }) => [name, clocks.join(", "), formatExactMs(durationMs), title]),
    paint,
  );
  return { document: { scenarios }, text: `${table}\nrun one with: kvorum run NAME, on virtual time with --on sim\n` };
}

/** Loads every file. @throws KvorumError invalid_config — the problems of the invalid files, one per line */
export async function checkScenarios(
  { directory, paint }: CliContext,
  names: readonly string[],
): Promise<CommandReport> {
  const files = names.map((name) => findScenario(directory, name));
  const wrong: KvorumError[] = [];
  for (const file of files) {
    await loadScenarioFile(file, importScripts)
      .then((loaded) => requireMeasurable(loaded))
      .catch((thrown: unknown) => wrong.push(KvorumError.from(thrown)));
  }
  const problems = wrong.flatMap(({ message }) => message.split("\n"));
  if (problems.length > 0) {
    const runtime = wrong.map(({ details }) => details.runtime).find((it) => it !== undefined);
    throw new KvorumError("invalid_config", problems.join("\n"), { details: { problems, runtime } });
  }
  const good = files.map((file) => `${shownPath(file)}: ${paint.good("ok")}\n`);
  return { document: { ok: true, files }, text: good.join("") };
}

export interface NewScenarioOptions {
  readonly template: string;
  /** A profile.json; replaces the template. */
  readonly from?: string;
  readonly topology?: string;
}

const NAME = /^[a-z][a-z0-9-]{0,62}$/;

/**
 * Writes NAME.yaml, NAME.ts or NAME.mts into scenarios/ if it exists, else into the working directory.
 * @throws KvorumError invalid_argument — invalid name, or the file exists
 */
export async function createScenario(
  context: CliContext,
  { name: fileName, template, from, topology }: NewScenarioOptions & { readonly name: string },
): Promise<CommandReport> {
  const { directory } = context;
  const name = fileName.replace(/\.(?:m?ts|yaml)$/, "");
  const builtIn = isShortTemplate(template) ? undefined : findScenario(LIBRARY_DIRECTORY, template);
  const hasScriptName = /\.m?ts$/.test(fileName);
  const isScriptTemplate = builtIn?.endsWith(".ts") === true;
  const isScript = hasScriptName || isScriptTemplate;
  if (/\.[cm]?js$/.test(name)) {
    const remedy = `name it ${name.replace(/\.\w+$/, ".ts")}, in which plain JavaScript works too`;
    throw new KvorumError("invalid_argument", `a new script ends with .ts or .mts, found ${JSON.stringify(name)}`, {
      remedy,
    });
  }
  if (!NAME.test(name)) {
    const rule = "lower-case letters, digits and hyphens, letter first";
    throw new KvorumError("invalid_argument", `the name of a scenario has ${rule}, found ${JSON.stringify(name)}`);
  }
  if (hasScriptName && !isScriptTemplate && (from !== undefined || template !== "lag")) {
    throw new KvorumError(
      "invalid_argument",
      `--template and --from write YAML: omit them, or name the scenario ${name}`,
    );
  }
  const place = existsSync(join(directory, "scenarios")) ? join(directory, "scenarios") : directory;
  const file = join(place, hasScriptName ? fileName : `${name}.${isScript ? "ts" : "yaml"}`);
  const fromBuiltIn = async (source: string): Promise<string> => {
    const loaded = await loadOnTopology(
      source,
      importScripts,
      topology === undefined ? undefined : loadTopologyOption(context, topology),
    );
    for (const note of loaded.mapping?.notes ?? []) {
      context.stderr.write(`${note}\n`);
    }
    return builtInText(loaded, { name, file, reference: topology && topologyReference(topology, { directory, file }) });
  };
  const fromTemplate = (named: string): string => {
    const wanted = {
      name,
      topology: loadTopologyOption(context, named),
      reference: topologyReference(named, { directory, file }),
    };
    return isScript ? scriptText(wanted) : templateText(template, wanted);
  };
  const text =
    from !== undefined
      ? scenarioFromProfile({ directory, file, name, from, topology })
      : await (builtIn === undefined ? fromTemplate(topology ?? TOPOLOGY_DEFAULT) : fromBuiltIn(builtIn));
  await writeNew(file, text.replace("SCHEMA", schemaSeenFrom(place)));
  for (const note of isScript ? notesOnScript(file) : []) {
    context.stderr.write(`note: ${note}\n`);
  }
  const origin = from === undefined ? `the template ${template}` : `the traffic in ${from}`;
  const shown = shownPath(file);
  return {
    document: { ok: true, name, ...(from === undefined ? { template } : { from }), file },
    text: `${shown} is a scenario from ${origin}: check it with kvorum scenario check ${shellWord(shown)}, run it with kvorum run ${shellWord(shown)}\n`,
  };
}

/** The form that `$schema` needs: a relative URL, or an absolute one for another Windows drive. */
function schemaSeenFrom(place: string): string {
  const path = relative(place, join(LIBRARY_DIRECTORY, "schema.json"));
  if (isAbsolute(path)) {
    return pathToFileURL(path).href;
  }
  return `${path.startsWith("..") ? "" : "./"}${path.replaceAll(sep, "/")}`;
}

async function writeNew(file: string, text: string): Promise<void> {
  try {
    await writeFile(file, text, { flag: "wx" });
  } catch (thrown) {
    if (existsSync(file)) {
      throw new KvorumError(
        "invalid_argument",
        `${shownPath(file)} already exists and was not overwritten; delete it, or choose another name`,
      );
    }
    throw thrown;
  }
}
