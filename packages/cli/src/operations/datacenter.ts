// kvorum datacenter add | remove: online membership changes.
import { type DatacenterId, KvorumError, parseDatacenterId } from "@kvorum/base";
import { clusterFlagOf, type Run } from "@kvorum/cluster";
import {
  addDatacenter,
  type ClusterRecord,
  findProcess,
  grpcAddressOf,
  httpUrlOf,
  mustFindCluster,
  mustFindDatacenter,
  readWanSettings,
  removeDatacenter,
} from "@kvorum/launchers";
import { regionCodeOf } from "@kvorum/wan";
import { requireLeader } from "../frame/advise.ts";
import type { CliContext } from "../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runInterruptible } from "../frame/run-command.ts";
import { CliCommand } from "../input/options.ts";

interface DatacenterOptions extends OutputOptions {
  readonly cluster?: string;
}

interface AddOptions extends DatacenterOptions {
  readonly region?: string;
  readonly voter?: boolean;
}

interface RemoveOptions extends DatacenterOptions {
  readonly force?: boolean;
}

export function createDatacenterCommand(context: CliContext): CliCommand {
  const datacenter = new CliCommand("datacenter").description("add or remove a datacenter in a running cluster");
  const commands = [createAddCommand(context), createRemoveCommand(context)];
  for (const command of commands) {
    datacenter.addCommand(command.sharedOptions("cluster", "json"));
  }
  return datacenter;
}

function createAddCommand(context: CliContext): CliCommand {
  return new CliCommand("add")
    .description("add a datacenter as a learner, or promote an existing one to voter")
    .argument("<datacenter>", "its name, such as us-east4-d")
    .option("--region <region>", "its region; required for a new datacenter")
    .option("--voter", "promote it to voter once it has caught up")
    .examples(
      "kvorum datacenter add us-east4-d --region us-east4 --voter",
      "kvorum datacenter add us-west2-a --region us-west2",
    )
    .action((name: string, options: AddOptions) =>
      change(context, options, async (record, run) => {
        const datacenter = parseDatacenterId(name);
        const { isVoter } = await addDatacenter(
          record,
          {
            datacenter,
            region: options.region && regionCodeOf(record.topology, options.region),
            asVoter: options.voter ?? false,
          },
          run,
        );
        return describe(record.site.reread(record), datacenter, isVoter ? "votes" : "learns");
      }),
    );
}

function createRemoveCommand(context: CliContext): CliCommand {
  return new CliCommand("remove")
    .description("remove a datacenter from the configuration; on a local cluster, also stop it and delete its data")
    .argument("<datacenter>", "such as us-east4-c")
    .option("--force", "allow leaving fewer than three voters, or a region without datacenters")
    .examples("kvorum datacenter remove asia-southeast1-b")
    .action((name: string, options: RemoveOptions) =>
      change(context, options, async (record, run) => {
        const { datacenter, region } = mustFindDatacenter(record, name);
        const isOnHosts = record.site.kind === "hosts";
        const { endsLease } = await removeDatacenter(record, { datacenter, force: options.force ?? false }, run);
        const lease = endsLease
          ? "with fewer than three regions there is no region lease, so a forced failover now needs --primary-down\n"
          : "";
        const next = isOnHosts
          ? "now stop it, and remove it from the cluster file and from every host's topology and peers\n"
          : "";
        return {
          document: { ok: true, datacenter, region },
          text: `${datacenter} was removed from the cluster\n${lease}${next}`,
        };
      }),
    );
}

async function change(
  context: CliContext,
  options: DatacenterOptions,
  work: (record: ClusterRecord, run: Run) => Promise<CommandReport>,
): Promise<void> {
  await runInterruptible(context, { ...options, changesCluster: true }, async ({ signal }) => {
    const record = mustFindCluster(context.directory, options.cluster);
    if (record.site.kind === "containers") {
      throw new KvorumError(
        "invalid_argument",
        `kvorum datacenter manages only local processes, and ${record.id} is not a local process cluster: start the datacenter on its host, and pass a cluster file to --cluster (docs/operations/several-hosts.md)`,
      );
    }
    await requireLeader(record, options.cluster);
    if (readWanSettings(record).active.length > 0) {
      const heal = `kvorum fault heal${clusterFlagOf(options.cluster)}`;
      context.stderr.write(
        `kvorum: links have injected faults, so the change may be refused, or wait for them to end (${heal})\n`,
      );
    }
    return await work(record, { signal, onProgress: context.progress.show });
  });
}

function describe(record: ClusterRecord, datacenter: DatacenterId, role: "votes" | "learns"): CommandReport {
  const node = mustFindDatacenter(record, datacenter);
  const next =
    record.site.kind === "hosts"
      ? "now add it to every host's topology and peers, which nodes read at their next start\n"
      : "";
  return {
    document: {
      ok: true,
      datacenter,
      region: node.region,
      voter: role === "votes",
      pid: findProcess(record, datacenter).pid,
      grpc: grpcAddressOf(node),
      http: httpUrlOf(node),
    },
    text: `${datacenter} in ${node.region} has caught up and ${role}\n${next}`,
  };
}
