// kvorum datacenter add | remove: online membership changes.
import { type DatacenterId, KvorumError, parseDatacenterId, parseRegion } from "@kvorum/base";
import {
  addDatacenter,
  admitDatacenter,
  type ChangeRun,
  type ClusterRecord,
  findProcess,
  grpcAddressOf,
  httpUrlOf,
  mustFindCluster,
  mustFindDatacenter,
  promoteDatacenter,
  readWanSettings,
  removeDatacenter,
  removeFromCluster,
} from "@kvorum/cluster";
import { requireLeader } from "../advice/advise.ts";
import { clusterFlagOf } from "../advice/situation.ts";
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
      change(context, options, async (run) => {
        const datacenter = parseDatacenterId(name);
        if (run.record.site.kind === "hosts") {
          return await addOnHosts(run, datacenter, options);
        }
        if (run.record.datacenters.some((node) => node.datacenter === datacenter)) {
          requirePromotion(datacenter, options);
          await promoteDatacenter(run, datacenter);
          return describe(run.record, datacenter, "votes");
        }
        if (options.region === undefined) {
          throw new KvorumError("invalid_argument", `${name} is a new datacenter: specify its region with --region`);
        }
        const grown = await addDatacenter(run, { datacenter, region: parseRegion(options.region) });
        if (options.voter) {
          await promoteDatacenter(grown, datacenter);
        }
        return describe(grown.record, datacenter, options.voter ? "votes" : "learns");
      }),
    );
}

/** The node was started externally. */
async function addOnHosts(
  run: ChangeRun,
  datacenter: DatacenterId,
  { region, voter }: AddOptions,
): Promise<CommandReport> {
  const node = run.record.datacenters.find((known) => known.datacenter === datacenter);
  if (node === undefined || (region !== undefined && region !== node.region)) {
    throw new KvorumError(
      "invalid_argument",
      `the cluster file has no ${datacenter}${region === undefined ? "" : ` in ${region}`}`,
      {
        remedy: "add it there and to the topology, start it on its host, and run this command again",
      },
    );
  }
  const { isVoter } = await admitDatacenter(run, datacenter);
  if (voter && !isVoter) {
    await promoteDatacenter(run, datacenter);
  }
  const report = describe(run.record, datacenter, voter || isVoter ? "votes" : "learns");
  return {
    ...report,
    text: `${report.text}now add it to every host's topology and peers, which nodes read at their next start\n`,
  };
}

function createRemoveCommand(context: CliContext): CliCommand {
  return new CliCommand("remove")
    .description("remove a datacenter from the configuration; on a local cluster, also stop it and delete its data")
    .argument("<datacenter>", "such as us-east4-c")
    .option("--force", "allow leaving fewer than three voters, or a region without datacenters")
    .examples("kvorum datacenter remove asia-southeast1-b")
    .action((name: string, options: RemoveOptions) =>
      change(context, options, async (run) => {
        const { datacenter, region } = mustFindDatacenter(run.record, name);
        const isOnHosts = run.record.site.kind === "hosts";
        await (isOnHosts ? removeFromCluster : removeDatacenter)(run, datacenter, { force: options.force ?? false });
        const next = isOnHosts
          ? "now stop it, and remove it from the cluster file and from every host's topology and peers\n"
          : "";
        return {
          document: { ok: true, datacenter, region },
          text: `${datacenter} was removed from the cluster\n${next}`,
        };
      }),
    );
}

async function change(
  context: CliContext,
  options: DatacenterOptions,
  work: (run: ChangeRun) => Promise<CommandReport>,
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
      context.stderr.write(`kvorum: links have injected faults, so the change may wait for them to end (${heal})\n`);
    }
    return await work({ record, signal, onProgress: context.progress.show });
  });
}

function requirePromotion(datacenter: DatacenterId, { region, voter }: AddOptions): void {
  if (voter !== true || region !== undefined) {
    throw new KvorumError(
      "invalid_argument",
      `${datacenter} is already in the cluster; to promote it to voter: kvorum datacenter add ${datacenter} --voter`,
    );
  }
}

function describe(record: ClusterRecord, datacenter: DatacenterId, role: "votes" | "learns"): CommandReport {
  const node = mustFindDatacenter(record, datacenter);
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
    text: `${datacenter} in ${node.region} has caught up and ${role}\n`,
  };
}
