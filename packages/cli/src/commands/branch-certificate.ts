// kvorum branch certificate: what a forced failover lost, queried from the old voters once they are back.

import { EPOCH_MAX } from "@kvorum/base";
import { certifyLater, LiveOperator, mustFindCluster, mustFindDatacenter } from "@kvorum/cluster";
import { Command, Option } from "commander";
import { certificateDocument } from "../branch/certificate-document.ts";
import { formatLost } from "../branch/failover-text.ts";
import type { CliContext } from "../frame/cli-context.ts";
import { type OutputOptions, runCommand } from "../frame/run-command.ts";
import { examplesText, integerBetween } from "../input/options.ts";

interface CertificateOptions extends OutputOptions {
  readonly cluster?: string;
  readonly epoch?: number;
}

export function createCertificateCommand(context: CliContext): Command {
  return new Command("certificate")
    .description("list the writes that a forced failover lost, from the former voters that are reachable")
    .argument("<voters...>", "all voters of the ended epoch, including those that are still down")
    .addOption(
      new Option("--epoch <number>", "the ended epoch (default: the most recent)").argParser(
        integerBetween(0, EPOCH_MAX),
      ),
    )
    .addHelpText("after", examplesText("kvorum branch certificate us-east4-a us-east4-b us-east4-c"))
    .action((names: readonly string[], options: CertificateOptions) =>
      runCommand(context, options, async () => {
        const record = mustFindCluster(context.folder, options.cluster);
        const voters = [...new Set(names)].map((name) => mustFindDatacenter(record, name).datacenter);
        using operator = new LiveOperator(record);
        await operator.mustGetStatuses();
        const { epoch, forkIndex, lost } = await certifyLater(operator, { epoch: options.epoch, voters });
        return {
          document: { epoch, forkIndex, voters, certificate: certificateDocument(lost) },
          text: [`epoch ${epoch} ended after entry ${forkIndex}`, ...formatLost(lost), ""].join("\n"),
        };
      }),
    );
}
