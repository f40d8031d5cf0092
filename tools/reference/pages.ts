// The generated pages of docs/reference.

import { z } from "zod";
import { ERROR_CODES } from "../../packages/core/base/src/errors.ts";
import { extendingTopologySchema } from "../../packages/core/wan/src/preset-files.ts";
import { mustFindPreset } from "../../packages/core/wan/src/presets.ts";
import { findCloud, PLACES } from "../../packages/core/wan/src/region-places.ts";
import { topologySchema } from "../../packages/core/wan/src/topology-schema.ts";
import { OVERRIDES, settingsSchema, variableOf } from "../../packages/node/src/config.ts";
import { SETTING_DESCRIPTIONS } from "../../packages/node/src/config-help.ts";
import { composeFileOf } from "../../packages/operations/launchers/src/index.ts";
import { scenarioJsonSchema } from "../../packages/scenarios/scenario/src/schema/scenario-schema.ts";
import { apiPage } from "./api-page.ts";
import { cliPage } from "./cli-page.ts";
import { capitalize, code, page, prose, table } from "./markdown.ts";
import { defaultText, type Schema, schemaBlocks, typeText } from "./schema-tables.ts";

/** By path from the root of the repository. */
export const REFERENCE_PAGES: Readonly<Record<string, () => string>> = {
  "docker-compose.yml": () => composeFileOf(mustFindPreset("deploy"), { buildContext: ".", portOffset: 0 }),
  "docs/reference/api.md": apiPage,
  "docs/reference/cli.md": cliPage,
  "docs/reference/configuration.md": configurationPage,
  "docs/reference/errors.md": errorsPage,
  "docs/reference/scenario-file.md": scenarioPage,
  "docs/reference/topology-file.md": topologyPage,
};

/** These are read where they are used, so no schema lists them. */
const CLIENT_VARIABLES = {
  KVORUM_KV_PATH: "What `openKv()` opens without an argument. Default: `.kvorum/kv`.",
  DENO_KV_DEFAULT_PATH: "The same for `Deno.openKv()`, if `KVORUM_KV_PATH` is not set.",
  DENO_KV_PATH_PREFIX: "Precedes the path of `Deno.openKv(path)` and `DENO_KV_DEFAULT_PATH`, except `:memory:`.",
  KVORUM_TOKEN: "Token for a cluster that has a root token. Overrides `tokenFile` in a cluster file.",
  DENO_KV_ACCESS_TOKEN: "Token for a KV Connect URL.",
  KVORUM_TLS_CA: "CA certificate that the client trusts.",
  KVORUM_TLS_CLIENT_CERT: "Client certificate, for nodes that require one.",
  KVORUM_TLS_CLIENT_KEY: "Private key of the client certificate.",
  KVORUM_AUDIT: "`1` sends the call site with each eventual read, for an [audit](../guides/audit.md).",
  KVORUM_AUDIT_NAME: "The client's name in audit reports.",
  KVORUM_CONSOLE: "`off` disables the console of `up`, `run` and `demo`.",
  KVORUM_HISTORY: "History file of `kvorum shell`. Default: `~/.kvorum_history`.",
  KVORUM_IMAGE: "The image that `kvorum/testcontainers` starts.",
  NO_COLOR: "Disables colored output.",
};

function configurationPage(): string {
  const schema = inputSchemaOf(settingsSchema);
  const flags = new Map<string, string>(Object.entries(OVERRIDES).map(([flag, setting]) => [setting, flag]));
  const rows = Object.entries(SETTING_DESCRIPTIONS).map(([name, description]) => {
    const flag = flags.get(name);
    return [
      code(name),
      flag === undefined ? "file only" : `${code(`--${flag}`)}, ${code(variableOf(flag))}`,
      typeText(schema.properties?.[name] ?? {}),
      defaultText(schema, name),
      description,
    ];
  });
  return page("Configuration and environment", [
    "## Node",
    "A node reads its settings from a JSON file (`--config` or `KVORUM_CONFIG`). Environment variables override the " +
      "file, and flags override both. The paths of topology, certificate and token files are relative to the JSON " +
      "file. `kvorum up` configures its nodes itself, and the [Docker image](../guides/containers.md) has defaults " +
      "for a single node.",
    table(["Field", "Flag and variable", "Type", "Default", "Description"], rows),
    "The election timeout (1 s) and the heartbeat (100 ms) are fixed. `logKeptBytes` affects [disk usage](limits.md#disk-usage). " +
      "The standard `OTEL_*` variables configure [tracing](../operations/observe.md#traces).",
    "## Clients and the command line",
    table(
      ["Variable", "Description"],
      Object.entries(CLIENT_VARIABLES).map(([name, description]) => [code(name), description]),
    ),
  ]);
}

function errorsPage(): string {
  const sentence = (text: string): string => `${prose(capitalize(text))}.`;
  return page("Errors and exit codes", [
    "## Error codes",
    "A `KvorumError` has a stable `code`; do not parse its message. *Retryable* means that the call had no effect, and " +
      "that a retry may succeed without anyone's intervention. With `--json` a command prints `{ error: { code, message, remedy, retryable, details } }`.",
    table(
      ["Code", "Cause", "Remedy", "Retryable", "Exit code"],
      Object.entries(ERROR_CODES).map(([name, { when, remedy, retryable, exitCode }]) => [
        code(name),
        sentence(when),
        remedy === "" ? "" : sentence(remedy),
        retryable ? "yes" : "no",
        String(exitCode),
      ]),
    ),
    "## Exit codes",
    table(
      ["Code", "Meaning"],
      [
        ["0", "Success."],
        ["1", "A check or expectation failed, or the command did only a part of what was asked, as after Ctrl-C."],
        ["2", "Invalid usage, configuration or credentials."],
        ["3", "The cluster or a resource is unavailable."],
        ["4", "Internal or disk error."],
        ["127", "`kvorum sim` only: a simulated node crashed."],
        ["128", "`kvorum sim` only: the cluster made no progress after all faults were healed."],
        ["129", "`kvorum sim` only: a guarantee was violated."],
        [
          "130",
          "A second Ctrl-C ended the command before it had cleaned up, or Ctrl-C ended `kvorum dev` while a copy had no server.",
        ],
      ],
    ),
  ]);
}

const ROLES = ["leader", "follower", "relay:REGION", "primary-region", "random", "random-learner", "random-region"];
/** The schema repeats this in every fault, for editors. The page has it once. */
const ROLE_TEXT = `a role: ${ROLES.join(", ")}`;
const ERROR_CODES_TEXT = Object.keys(ERROR_CODES).map(code).join(", ");

function scenarioPage(): string {
  return page("Scenario file", [
    "[How a scenario runs](scenarios.md) explains how these fields work together. Editors can autocomplete them with " +
      "[schema.json](../../scenarios/schema.json). A duration needs a unit: `500ms`, `3s`, `1m 30s`.",
    ...schemaBlocks(scenarioJsonSchema() as Schema).map((block) =>
      block.replaceAll(ROLE_TEXT, "a [role](#roles)").replace(ERROR_CODES_TEXT, "[error code](errors.md#error-codes)"),
    ),
    "## Roles",
    "A fault can target a role instead of a named datacenter or region. kvorum looks up which datacenter or region " +
      "has the role when it injects the fault. " +
      `The roles are ${ROLES.map(code).join(", ")}.`,
  ]);
}

const LATENCY_TABLES = `\`latencies\` names a CSV file of round-trip times, such as a spreadsheet's export:

\`\`\`
Round trips, May;;;
;Virginia;europe-west3;Head office
europe-west3;87,5 ms;;
asia-southeast1;221;158;190
Head office;12;95;
\`\`\`

Commas, semicolons or tabs separate the cells. Each pair of regions needs a time in only one direction.
If both directions are given, kvorum uses their mean. Rows and columns such as \`Total\`, \`Average\` and \`Notes\` are skipped.

A table may instead have one pair per row, such as \`us-east4,europe-west3,87.5\`.
If it has several columns of times, kvorum uses the one whose heading says median or p50.
Without such a column, it uses the one headed mean or average.

Row and column labels are [region names](#region-names).
If a label matches several regions, kvorum uses the one in your topology.
If your topology has none of them, it uses the first one listed under [Cloud regions](#cloud-regions).
An unknown label defines a custom region: \`Head office\` becomes \`head-office\`.

In a table, some city names mean a custom region, such as your office, instead of the nearby cloud region.
They are Amsterdam, Brussels, New Delhi, Québec City, Quincy, San Francisco, Washington DC and Zaragoza.
Atlanta, Copenhagen, Johor Bahru, Malmö and Riyadh are custom regions too,
unless your topology has a cloud region in that city.

The table must include at least one region that has datacenters.
Pairs of regions that it lacks keep their [built-in times](fidelity.md#built-in-round-trips).
Reports and \`kvorum up\` say which rows were used, and which times are not from the table.`;

const REGION_NAMES = `The names below work in \`--region\`, latency tables and lists of regions
(\`--topology\`, \`--placement\`, a scenario's \`topology\`, \`createCluster\`).
Names are case-insensitive. A command prints the region code that it chose for each name.
A topology file's \`regions\` and a scenario's \`clientRegion\` accept only codes.

| Name | Examples | Region |
|---|---|---|
| A code | \`us-east-1\`, \`US_EAST_1\`, \`us-east4 (Virginia)\` | That region |
| A provider's display name | \`US East (N. Virginia)\`, \`West Europe\` | That region |
| A place [below](#cloud-regions) | \`Tokyo\`, \`sao paulo\`, \`Dublin\` | The region there, in the cloud that is chosen as below |
| A cloud and a place | \`AWS Tokyo\` | That cloud's region there |

A place such as \`Tokyo\` can have regions of several clouds. If you named other regions by code, kvorum prefers
their cloud. Otherwise it prefers Google Cloud, then AWS, then Azure.

Some places, such as Ireland, have regions of AWS and Azure but none of Google Cloud. If a list includes such a place
and no region codes, kvorum uses one cloud for the whole list: AWS if it has every place, or else Azure if it does.
So \`Virginia,Ireland,Mumbai\` is all AWS: \`us-east-1,eu-west-1,ap-south-1\`.

A country such as \`Germany\` is refused, so name one of the places [below](#cloud-regions) instead.
An ambiguous name is refused too, and the error lists the candidates. For example, Azure has two regions in Virginia.

Separate names with commas, semicolons, spaces or line breaks.
If the value of \`--topology\` is both a place and the name of an existing file, kvorum reads the file.`;

function topologyPage(): string {
  const whole = inputSchemaOf(topologySchema);
  const preset = inputSchemaOf(extendingTopologySchema).properties?.extends ?? {};
  return page("Topology file", [
    "A YAML file for `--topology`; see the [example](../guides/run-a-cluster.md#topologies). If the file names a preset (a " +
      "built-in topology) in `extends`, all other fields are optional. Each field that you set replaces the preset's " +
      "whole field. Only `profile` is merged with the preset's, key by key.",
    ...schemaBlocks({ ...whole, properties: { extends: preset, ...whole.properties } }),
    "## Latency tables",
    LATENCY_TABLES,
    "## Region names",
    REGION_NAMES,
    "## Cloud regions",
    "[Round-trip times](fidelity.md#built-in-round-trips) between these places are built in. Some regions are restricted or not yet open. For unlisted regions, " +
      "such as those in China, GovCloud or a sovereign cloud, give the times under `links` or `latencies`.",
    placeTable(),
  ]);
}

function placeTable(): string {
  const rows = PLACES.toSorted((a, b) => a.name.localeCompare(b.name, "en")).map(({ name, regions }) => [
    name,
    ...["google", "aws", "azure"].map((cloud) =>
      regions
        .filter((it) => findCloud(it) === cloud)
        .map(code)
        .join(", "),
    ),
  ]);
  return table(["Place", "Google Cloud", "AWS", "Azure"], rows);
}

function inputSchemaOf(schema: z.ZodType): Schema {
  return z.toJSONSchema(schema, { io: "input" }) as Schema;
}
