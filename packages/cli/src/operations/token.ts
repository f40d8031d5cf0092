// kvorum token add | list | revoke: manages access tokens.
import {
  createToken,
  EVERY_DATABASE,
  type Grant,
  hashOfToken,
  parseGrant,
  RIGHTS,
  validateTokenName,
} from "@kvorum/access";
import { KvorumError } from "@kvorum/base";
import { mustFindCluster, readClusterStatus } from "@kvorum/launchers";
import type { Command } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runCommand } from "../frame/run-command.ts";
import { wholeMsBetween } from "../input/duration-argument.ts";
import { CliCommand, collect, integerBetween } from "../input/options.ts";
import { DAY_MS, VALID_DAYS_MAX } from "../limits.ts";
import { formatTable } from "../output/table.ts";
import { ClusterTokens } from "./token/cluster-tokens.ts";

interface TokenOptions extends OutputOptions {
  readonly cluster?: string;
}

interface AddOptions extends TokenOptions {
  readonly rights: string;
  readonly database?: readonly string[];
  readonly expiresIn?: number;
}

export function createTokenCommand(context: CliContext): Command {
  const commands = [
    new CliCommand("add")
      .description("create a token and print it once; the cluster stores only its hash")
      .argument("<name>", "the token's name: lower-case letters, digits and hyphens")
      .option("--rights <rights>", `comma-separated list of ${RIGHTS.join(",")}`, "read,write")
      .option(
        "--database <name>",
        'restrict it to a database: "" is the default one, shop-* matches a prefix; repeatable (default: all)',
        collect,
      )
      .option("--expires-in <duration>", "such as 90d or 12h (default: never)", parseLifetimeMs)
      .examples("kvorum token add shop --database shop --expires-in 90d --cluster ours.json")
      .action((name: string, options: AddOptions) => runCommand(context, options, () => add(context, name, options))),
    new CliCommand("list")
      .description("list the tokens and their rights")
      .examples("kvorum token list --cluster ours.json")
      .action((options: TokenOptions) => runCommand(context, options, () => list(context, options))),
    new CliCommand("revoke")
      .description(
        "revoke a token, including for open connections and watches; exits with 1 if a datacenter may still accept it",
      )
      .argument("<name>", "a name from `token list`")
      .examples("kvorum token revoke shop --cluster ours.json")
      .action((name: string, options: TokenOptions) =>
        runCommand(context, options, () => revoke(context, name, options)),
      ),
  ];
  const token = new CliCommand("token").description("manage access tokens in a cluster that has a root token");
  for (const command of commands) {
    token.addCommand(command.sharedOptions("cluster", "json"));
  }
  return token;
}

async function add(context: CliContext, name: string, options: AddOptions): Promise<CommandReport> {
  const grant = parseGrant({
    name,
    rights: options.rights.split(",").map((right) => right.trim()),
    databases: options.database ?? [EVERY_DATABASE],
    expiresAtMs: options.expiresIn === undefined ? null : Date.now() + options.expiresIn,
  });
  const token = createToken(name);
  using tokens = await openTokens(context, options);
  const behind = await tokens.add({ grant, hash: hashOfToken(token) });
  if (behind.length > 0) {
    context.stderr.write(`not yet known at ${behind.join(", ")}: they accept it when they have caught up\n`);
  }
  return { document: { ...grant, token, behind }, text: `${token}\n` };
}

async function list(context: CliContext, options: TokenOptions): Promise<CommandReport> {
  using tokens = await openTokens(context, options);
  const grants = await tokens.list();
  const columns = ["token", "rights", "databases", "expires"].map((title) => ({ title, align: "left" }) as const);
  const text =
    grants.length === 0 ? "no tokens except the root token\n" : formatTable(columns, grants.map(rowOf), context.paint);
  return { document: { tokens: grants }, text };
}

async function revoke(context: CliContext, name: string, options: TokenOptions): Promise<CommandReport> {
  validateTokenName(name);
  using tokens = await openTokens(context, options);
  const behind = await tokens.revoke(name);
  const where =
    behind.length === 0 ? " at every datacenter" : `; ${behind.join(", ")} may accept it until they have caught up`;
  return { document: { name, behind }, text: `revoked ${name}${where}\n`, exitCode: behind.length === 0 ? 0 : 1 };
}

async function openTokens({ directory }: CliContext, { cluster }: TokenOptions): Promise<ClusterTokens> {
  const record = mustFindCluster(directory, cluster);
  // If the status is denied, so is the token call, and its error names the permission needed here.
  const status = await readClusterStatus(record).catch((error: unknown) => {
    if (KvorumError.from(error).code !== "permission_denied") {
      throw error;
    }
    return null;
  });
  return new ClusterTokens(record, status?.leader ?? null);
}

function rowOf({ name, rights, databases, expiresAtMs }: Grant): readonly string[] {
  const expires = expiresAtMs === null ? "never" : new Date(expiresAtMs).toISOString();
  return [name, rights.join(","), databases.map((database) => database || '""').join(" "), expires];
}

function parseLifetimeMs(text: string): number {
  return text.endsWith("d")
    ? integerBetween(1, VALID_DAYS_MAX)(text.slice(0, -1)) * DAY_MS
    : wholeMsBetween(1, VALID_DAYS_MAX * DAY_MS)(text);
}
