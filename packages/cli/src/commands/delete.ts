// kvorum delete: removes one key.

import { parseKeyText } from "@kvorum/sdk/typed-json";
import { Command } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type ClientOptions, withClient } from "../frame/client.ts";
import { type CommandReport, type OutputOptions, runCommand } from "../frame/run-command.ts";
import {
  clusterOption,
  databaseOption,
  examplesText,
  jsonOption,
  regionOption,
  timeoutOption,
} from "../input/options.ts";
import { formatLatency, timed } from "../output/latency.ts";

type DeleteOptions = ClientOptions & OutputOptions;

export function createDeleteCommand(context: CliContext): Command {
  return new Command("delete")
    .description("delete a key; succeeds if it does not exist")
    .argument("<key>", 'a JSON array; bigints as 1n, bytes as {"$bytes":"base64"}')
    .addOption(databaseOption())
    .addOption(regionOption())
    .addOption(timeoutOption())
    .addOption(clusterOption())
    .addOption(jsonOption())
    .addHelpText("after", examplesText(`kvorum delete '["user",1]'`))
    .action((keyText: string, options: DeleteOptions) =>
      runCommand(context, options, () => deleteKey(context, keyText, options)),
    );
}

async function deleteKey(context: CliContext, keyText: string, options: DeleteOptions): Promise<CommandReport> {
  const key = parseKeyText(keyText);
  const { result, tookMs, bookmark } = await withClient(context, options, async (kv, call) => {
    const [commit, durationMs] = await timed(() => kv.atomic().delete(key).commit(call));
    return { result: commit, tookMs: durationMs, bookmark: kv.bookmark };
  });
  const versionstamp = result.ok ? result.versionstamp : null;
  return {
    document: { ok: result.ok, versionstamp, bookmark, tookMs },
    text: `deleted at versionstamp ${versionstamp} in ${formatLatency(tookMs)}\n`,
  };
}
