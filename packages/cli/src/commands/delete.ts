// kvorum delete: removes one key.

import { formatLatency } from "@kvorum/base";
import { parseKeyText } from "@kvorum/sdk/value-text";
import type { Command } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type ClientOptions, timed, withClient } from "../frame/client.ts";
import { type CommandReport, type OutputOptions, runCommand } from "../frame/run-command.ts";
import { CLIENT_OPTIONS, CliCommand, KEY_HELP } from "../input/options.ts";

type DeleteOptions = ClientOptions & OutputOptions;

export function createDeleteCommand(context: CliContext): Command {
  return new CliCommand("delete")
    .description("delete a key; succeeds if it does not exist")
    .argument("<key>", KEY_HELP)
    .sharedOptions(...CLIENT_OPTIONS)
    .examples(`kvorum delete '["user",1]'`)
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
