// kvorum fault disconnect | reconnect: a container is detached from its networks, for clusters in containers.
import { attachmentsOf, ComposeSite, describeFault, LiveCluster, mustFindCluster } from "@kvorum/cluster";
import { Command } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type OutputOptions, runCommand } from "../frame/run-command.ts";
import { clusterOption, examplesText, jsonOption } from "../input/options.ts";

interface NetworkFaultOptions extends OutputOptions {
  readonly cluster?: string;
}

const NETWORK_FAULTS = {
  disconnect: "detach a region from the network between regions, or a datacenter from all networks (containers)",
  reconnect: "reconnect a disconnected region or datacenter (containers)",
};

export function createNetworkFaultCommands(context: CliContext): readonly Command[] {
  return Object.entries(NETWORK_FAULTS).map(([kind, description]) =>
    new Command(kind)
      .description(description)
      .argument("<place>", "region or datacenter")
      .addOption(clusterOption())
      .addOption(jsonOption())
      .addHelpText("after", examplesText(`kvorum fault ${kind} asia-southeast1 --cluster compose`))
      .action((place: string, options: NetworkFaultOptions) =>
        runCommand(context, options, async () => {
          const record = mustFindCluster(context.folder, options.cluster);
          const action = { kind: "disconnect", a: place, isConnected: kind === "reconnect" } as const;
          await using cluster = new LiveCluster(record);
          await cluster.inflict(action);
          const plugs = record.site instanceof ComposeSite ? attachmentsOf(record, record.site.project, place) : [];
          return { document: { ok: true, fault: kind, place, plugs }, text: `${describeFault(action)}\n` };
        }),
      ),
  );
}
