// kvorum adversary on | off: eventual reads return the stalest value that the model allows, to expose bugs early.

import { describeAdversary } from "@kvorum/cluster";
import { LiveCluster, mustFindCluster } from "@kvorum/launchers";
import { ADVERSARY_BOUND_MS_MAX } from "@kvorum/replica";
import { type Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type CommandReport, type OutputOptions, runCommand } from "../frame/run-command.ts";
import { durationMsBetween } from "../input/duration-argument.ts";
import { CliCommand } from "../input/options.ts";
import { ADVERSARY_BOUND_MS_MIN } from "../limits.ts";

/** Long enough for a program that reads right after it wrote, short enough for a person who waits. */
const ADVERSARY_BOUND_MS_DEFAULT = 2_000;

interface AdversaryOptions extends OutputOptions {
  readonly cluster?: string;
}

export function createAdversaryCommand(context: CliContext): Command {
  const on = new CliCommand("on")
    .description("hide recent writes from eventual reads, at every datacenter")
    .addOption(
      new Option("--bound <duration>", "eventual reads miss writes that are more recent than this")
        .default(ADVERSARY_BOUND_MS_DEFAULT, "2s")
        .argParser(durationMsBetween(ADVERSARY_BOUND_MS_MIN, ADVERSARY_BOUND_MS_MAX)),
    )
    .examples("kvorum adversary on --bound 2s")
    .action((options: AdversaryOptions & { readonly bound: number }) =>
      runCommand(context, options, () => configure(context, options, options.bound)),
    );
  const off = new CliCommand("off")
    .description("serve eventual reads from each replica's latest state again")
    .examples("kvorum adversary off")
    .action((options: AdversaryOptions) => runCommand(context, options, () => configure(context, options, null)));
  const adversary = new CliCommand("adversary").description(
    "make eventual reads stale on purpose, to test an application",
  );
  for (const command of [on, off]) {
    adversary.addCommand(command.sharedOptions("cluster", "json"));
  }
  return adversary;
}

async function configure(
  context: CliContext,
  options: AdversaryOptions,
  adversaryBoundMs: number | null,
): Promise<CommandReport> {
  await using cluster = new LiveCluster(mustFindCluster(context.directory, options.cluster));
  await cluster.setAdversary(adversaryBoundMs);
  const text = adversaryBoundMs === null ? "the adversary is off\n" : `${describeAdversary(adversaryBoundMs)}\n`;
  return { document: { ok: true, adversaryBoundMs }, text };
}
