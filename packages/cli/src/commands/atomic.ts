// kvorum atomic: checks and mutations, all or nothing.
import { type Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type ClientOptions, withClient } from "../frame/client.ts";
import { reportCommit } from "../frame/commit-report.ts";
import { type CommandReport, type OutputOptions, runCommand } from "../frame/run-command.ts";
import { wholeMsBetween } from "../input/duration-argument.ts";
import { CLIENT_OPTIONS, CliCommand } from "../input/options.ts";
import { gatherSteps, STEPS_TEXT } from "../input/write-argument.ts";

type AtomicOptions = ClientOptions & OutputOptions & { readonly expireIn?: number };

export function createAtomicCommand(context: CliContext): Command {
  return new CliCommand("atomic")
    .description("commit checks and mutations atomically; exits with 1 if a check fails")
    .argument("<steps...>", STEPS_TEXT)
    .addOption(
      new Option("--expire-in <duration>", "expire the keys that are set after this long").argParser(
        wholeMsBetween(1, Number.MAX_SAFE_INTEGER),
      ),
    )
    .sharedOptions(...CLIENT_OPTIONS)
    .examples(
      `kvorum atomic check '["user",1]' null set '["user",1]' '{"name":"Ada"}' sum '["users"]' 1`,
      `kvorum atomic delete '["cart",7]' enqueue '{"order":7}'`,
    )
    .action((steps: readonly string[], options: AtomicOptions) =>
      runCommand(context, options, () => atomic(context, steps, options)),
    );
}

async function atomic(context: CliContext, steps: readonly string[], options: AtomicOptions): Promise<CommandReport> {
  return await withClient(context, options, (kv, call) =>
    reportCommit(kv, () => gatherSteps(kv.atomic(), steps, options.expireIn).commit(call)),
  );
}
