// kvorum cert: generates a CA, certificates and a root token for a topology.
import { resolve } from "node:path";
import { loadTopology } from "@kvorum/cluster";
import { datacentersOf } from "@kvorum/wan";
import type { Command } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runCommand } from "../frame/run-command.ts";
import { CliCommand, collect, integerBetween, TOPOLOGY_HELP } from "../input/options.ts";
import { DAY_MS, VALID_DAYS_MAX } from "../limits.ts";
import { formatTable } from "../output/table.ts";

interface CertOptions extends OutputOptions {
  readonly topology: string;
  readonly id: string;
  readonly out: string;
  readonly host?: readonly string[];
  readonly days: number;
}

export function createCertCommand(context: CliContext): Command {
  return new CliCommand("cert")
    .description("create a development CA, node certificates and a root token; run it again to renew the certificates")
    .option("--topology <name|file>", TOPOLOGY_HELP, "deploy")
    .option("--id <cluster>", "the cluster id (KVORUM_CLUSTER of the nodes)", "kvorum")
    .option("--out <dir>", "output directory", "secrets")
    .option(
      "--host <host>",
      "an additional host name or address: DATACENTER=HOST, or a HOST containing {datacenter} for all; repeatable",
      collect,
    )
    .option("--days <number>", "how long the certificates are valid", integerBetween(1, VALID_DAYS_MAX), 365)
    .sharedOptions("json")
    .examples("kvorum cert", "kvorum cert --id ours --host '{datacenter}.kv.example.com'")
    .action((options: CertOptions) => runCommand(context, options, () => makeSecrets(context, options)));
}

async function makeSecrets(
  context: CliContext,
  { topology, id, out, host = [], days }: CertOptions,
): Promise<CommandReport> {
  const { writeSecrets } = await import("./cert/write-secrets.ts");
  const directory = resolve(context.directory, out);
  const expiresAt = new Date(Date.now() + days * DAY_MS);
  const datacenters = datacentersOf(loadTopology(context.directory, topology));
  const written = await writeSecrets({ directory, cluster: id, datacenters, hosts: host, expiresAt });
  const table = formatTable(
    [
      { title: "file", align: "left" },
      { title: "for", align: "left" },
    ],
    [
      ["ca.crt", "every datacenter and client (KVORUM_TLS_CA)"],
      ["ca.key", "keep it private: it signs certificates"],
      ["root.token", "every datacenter (KVORUM_ROOT_TOKEN_FILE), and the first operator"],
      ...written.datacenters.map(({ datacenter, hosts }) => [`${datacenter}.crt, .key`, hosts.join(", ")]),
      ["client.crt, .key", "clients, if client certificates are required"],
    ],
    context.paint,
  );
  const authority = written.isCaNew ? "a new CA" : "the existing CA";
  return {
    document: { folder: directory, cluster: id, expiresAt: expiresAt.toISOString(), ...written },
    text: `${table}in ${directory}: for the cluster ${id}, signed by ${authority}, valid until ${expiresAt.toISOString().slice(0, 10)}\n`,
  };
}
