// kvorum set: one key, one value.

import { parseKeyText, parseValueText } from "@kvorum/sdk/value-text";
import { type Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type ClientOptions, withClient } from "../frame/client.ts";
import { reportCommit } from "../frame/commit-report.ts";
import { type CommandReport, type OutputOptions, runCommand } from "../frame/run-command.ts";
import { wholeMsBetween } from "../input/duration-argument.ts";
import { CLIENT_OPTIONS, CliCommand, KEY_HELP } from "../input/options.ts";

type SetOptions = ClientOptions & OutputOptions & { readonly expireIn?: number };

export function createSetCommand(context: CliContext): Command {
  return new CliCommand("set")
    .description("write a value; returns once it is durable on a majority of voters")
    .argument("<key>", KEY_HELP)
    .argument("<value>", `JSON, or as get prints it: { name: 'Ada' }, 7n; also the typed forms of --json: {"$u64":"7"}`)
    .addOption(
      new Option("--expire-in <duration>", "expire the key after this long").argParser(
        wholeMsBetween(1, Number.MAX_SAFE_INTEGER),
      ),
    )
    .sharedOptions(...CLIENT_OPTIONS)
    .examples(
      `kvorum set '["user",1]' '{"name":"Ada"}'`,
      `kvorum set "[ 'user', 2 ]" "{ name: 'Grace', born: 1906-12-09T00:00:00.000Z }"`,
      `kvorum set '["visits",1n]' '{"$u64":"1"}' --region europe-west3`,
      `kvorum set '["login","ada"]' '"token"' --expire-in 1h --database sessions`,
    )
    .action((keyText: string, valueText: string, options: SetOptions) =>
      runCommand(context, options, () => set(context, { keyText, valueText }, options)),
    );
}

async function set(
  context: CliContext,
  { keyText, valueText }: { readonly keyText: string; readonly valueText: string },
  options: SetOptions,
): Promise<CommandReport> {
  const key = parseKeyText(keyText);
  const value = parseValueText(valueText);
  return await withClient(context, options, (kv, call) =>
    reportCommit(kv, () => kv.set(key, value, { ...call, expireIn: options.expireIn })),
  );
}
