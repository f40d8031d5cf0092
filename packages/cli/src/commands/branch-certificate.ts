// kvorum branch certificate: what a forced failover lost, asked of the old voters when they are back.

import { EPOCH_MAX } from "@kvorum/base";
import { certifyLater, mustFindCluster, mustFindDatacenter } from "@kvorum/cluster";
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
    .description("what a forced failover lost, from the old voters that answer now")
    .argument("<voters...>", "all that voted in the epoch that ended, also those that are still away")
    .addOption(
      new Option("--epoch <number>", "the epoch that ended (default: the last that did)").argParser(
        integerBetween(0, EPOCH_MAX),
      ),
    )
    .addHelpText("after", examplesText("kvorum branch certificate us-east4-a us-east4-b us-east4-c"))
    .action((names: readonly string[], options: CertificateOptions) =>
      runCommand(context, options, async () => {
        const record = mustFindCluster(context.folder, options.cluster);
        const voters = [...new Set(names)].map((name) => mustFindDatacenter(record, name).datacenter);
        const { epoch, forkIndex, lost } = await certifyLater(record, { epoch: options.epoch, voters });
        return {
          document: { epoch, forkIndex, voters, certificate: certificateDocument(lost) },
          text: [`epoch ${epoch} ended after entry ${forkIndex}`, ...formatLost(lost), ""].join("\n"),
        };
      }),
    );
}
