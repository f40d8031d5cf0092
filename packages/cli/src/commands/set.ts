// kvorum set: one key, one value.

import { parseKeyText, parseValueText } from "@kvorum/sdk/typed-json";
import { type Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type ClientOptions, withClient } from "../frame/client.ts";
import { reportCommit } from "../frame/commit-report.ts";
import { type CommandReport, type OutputOptions, runCommand } from "../frame/run-command.ts";
import { wholeMsBetween } from "../input/duration-argument.ts";
import { CLIENT_OPTIONS, CliCommand } from "../input/options.ts";

type SetOptions = ClientOptions & OutputOptions & { readonly expireIn?: number };

export function createSetCommand(context: CliContext): Command {
  return new CliCommand("set")
    .description("write a value; returns once it is durable on a majority of voters")
    .argument("<key>", 'a JSON array; bigints as 1n, bytes as {"$bytes":"base64"}')
    .argument("<value>", 'JSON; also 7n, {"$u64":"7"}, {"$bytes":"base64"}, {"$date":…}, {"$map":…}, {"$set":…}')
    .addOption(
      new Option("--expire-in <duration>", "expire the key after this long").argParser(
        wholeMsBetween(1, Number.MAX_SAFE_INTEGER),
      ),
    )
    .sharedOptions(...CLIENT_OPTIONS)
    .examples(
      `kvorum set '["user",1]' '{"name":"Ada"}'`,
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
