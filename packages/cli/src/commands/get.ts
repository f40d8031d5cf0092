// kvorum get: one key.

import { encodeJsonValue } from "@kvorum/sdk/typed-json";
import { formatValue, parseKeyText } from "@kvorum/sdk/value-text";
import type { Command } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type ClientOptions, formatProvenance, timed, withClient } from "../frame/client.ts";
import { type CommandReport, type OutputOptions, runCommand } from "../frame/run-command.ts";
import { addConsistencyOptions, type ConsistencyOptions, levelFrom, sessionOf } from "../input/consistency-options.ts";
import { CliCommand, KEY_HELP } from "../input/options.ts";

type GetOptions = ClientOptions & OutputOptions & ConsistencyOptions;

export function createGetCommand(context: CliContext): Command {
  const command = new CliCommand("get")
    .description("read a key; a missing key has value null and versionstamp null")
    .argument("<key>", KEY_HELP)
    .sharedOptions("database", "region");
  return addConsistencyOptions(command)
    .sharedOptions("timeout", "cluster", "json")
    .examples(
      `kvorum get '["user",1]'`,
      `kvorum get '["user",1]' --region asia-southeast1 --consistency eventual --json`,
      `kvorum get '["user",1]' --region asia-southeast1 --consistency bounded --max-staleness 500`,
      `kvorum get '["user",1]' --region europe-west3 --consistency session --bookmark 0:42`,
    )
    .action((keyText: string, options: GetOptions) =>
      runCommand(context, options, () => get(context, keyText, options)),
    );
}

async function get(context: CliContext, keyText: string, options: GetOptions): Promise<CommandReport> {
  const key = parseKeyText(keyText);
  const consistency = levelFrom(options);
  const { entry, tookMs, bookmark } = await withClient(context, options, async (kv, call) => {
    const session = sessionOf(kv, options);
    const [found, durationMs] = await timed(() => session.get(key, { consistency, ...call }));
    return { entry: found, tookMs: durationMs, bookmark: session.bookmark };
  });
  const { value, versionstamp, provenance } = entry;
  const { faint } = context.paint;
  const shown = versionstamp === null ? faint("no such key") : formatValue(value);
  const stamp = versionstamp === null ? "" : `versionstamp ${versionstamp} · `;
  return {
    document: { key: encodeJsonValue(key), value: encodeJsonValue(value), versionstamp, provenance, bookmark, tookMs },
    text: `${shown}\n${faint(`${stamp}${formatProvenance(provenance, tookMs)}`)}\n`,
  };
}
