// The data commands, both standalone and in a shell. The simplest are defined here: get, set, delete and atomic.

import { formatRoughMs } from "@kvorum/base";
import { encodeJsonValue } from "@kvorum/sdk/typed-json";
import { formatValue, parseKeyText, parseValueText } from "@kvorum/sdk/value-text";
import { type Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type ClientOptions, formatProvenance, provenanceToJson, timed, withClient } from "../frame/client.ts";
import { reportCommit } from "../frame/commit-report.ts";
import { type CommandReport, type OutputOptions, runCommand } from "../frame/run-command.ts";
import { addConsistencyOptions, type ConsistencyOptions, levelFrom, sessionOf } from "../input/consistency-options.ts";
import { wholeMsBetween } from "../input/duration-argument.ts";
import { CLIENT_OPTIONS, CliCommand, KEY_HELP } from "../input/options.ts";
import { gatherSteps, STEPS_TEXT } from "../input/write-argument.ts";
import { createDatabaseCommand } from "./database.ts";
import { embeddedOption, type StoreOptions, withStoreOrClient } from "./embedded-store.ts";
import { createEnqueueCommand, createListenCommand } from "./enqueue-listen.ts";
import { createListCommand } from "./list.ts";
import { createExtremumCommand, createSumCommand } from "./sum-min-max.ts";
import { createWatchCommand } from "./watch.ts";

type GetOptions = ClientOptions & StoreOptions & OutputOptions & ConsistencyOptions;
type WriteOptions = ClientOptions & StoreOptions & OutputOptions & { readonly expireIn?: number };

export function createDataCommands(context: CliContext): readonly Command[] {
  return [
    createGetCommand(context),
    createSetCommand(context),
    createDeleteCommand(context),
    createListCommand(context),
    createSumCommand(context),
    createExtremumCommand(context, "min"),
    createExtremumCommand(context, "max"),
    createAtomicCommand(context),
    createWatchCommand(context),
    createEnqueueCommand(context),
    createListenCommand(context),
    createDatabaseCommand(context),
  ];
}

/** Those of the client bundle. */
export function createShortDataCommands(context: CliContext): readonly Command[] {
  const creators = [createGetCommand, createSetCommand, createDeleteCommand, createListCommand, createAtomicCommand];
  return creators.map((create) => create(context));
}

function createGetCommand(context: CliContext): Command {
  const command = new CliCommand("get")
    .description("read a key; a missing key has value null and versionstamp null")
    .argument("<key>", KEY_HELP)
    .sharedOptions("database", "region");
  return addConsistencyOptions(command)
    .sharedOptions("timeout", "cluster")
    .addOption(embeddedOption())
    .sharedOptions("json")
    .examples(
      `kvorum get '["user",1]'`,
      `kvorum get '["user",1]' --region asia-southeast1 --consistency eventual --json`,
      `kvorum get '["user",1]' --region asia-southeast1 --consistency bounded --max-staleness 500ms`,
      `kvorum get '["user",1]' --region europe-west3 --consistency session --bookmark 0:42`,
    )
    .action((keyText: string, options: GetOptions) =>
      runCommand(context, options, () => get(context, keyText, options)),
    );
}

async function get(context: CliContext, keyText: string, options: GetOptions): Promise<CommandReport> {
  const key = parseKeyText(keyText);
  const consistency = levelFrom(options);
  const { entry, tookMs, bookmark } = await withStoreOrClient(
    context,
    { ...options, mayCreate: false },
    async (kv, call) => {
      const session = sessionOf(kv, options);
      const [found, durationMs] = await timed(() => session.get(key, { consistency, ...call }));
      return { entry: found, tookMs: durationMs, bookmark: session.bookmark };
    },
  );
  const { value, versionstamp, provenance } = entry;
  const { faint } = context.paint;
  const shown = versionstamp === null ? faint("no such key") : formatValue(value);
  const stamp = versionstamp === null ? "" : `versionstamp ${versionstamp} · `;
  return {
    document: {
      key: encodeJsonValue(key),
      value: encodeJsonValue(value),
      versionstamp,
      provenance: provenanceToJson(provenance),
      bookmark,
      tookMs,
    },
    text: `${shown}\n${faint(`${stamp}${formatProvenance(provenance, tookMs)}`)}\n`,
  };
}

function createSetCommand(context: CliContext): Command {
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
    .addOption(embeddedOption())
    .examples(
      `kvorum set '["user",1]' '{"name":"Ada"}'`,
      `kvorum set "[ 'user', 2 ]" "{ name: 'Grace', born: 1906-12-09T00:00:00.000Z }"`,
      `kvorum set '["visits",1n]' '{"$u64":"1"}' --region europe-west3`,
      `kvorum set '["login","ada"]' '"token"' --expire-in 1h --database sessions`,
    )
    .action((keyText: string, valueText: string, options: WriteOptions) =>
      runCommand(context, options, () => set(context, { keyText, valueText }, options)),
    );
}

async function set(
  context: CliContext,
  { keyText, valueText }: { readonly keyText: string; readonly valueText: string },
  options: WriteOptions,
): Promise<CommandReport> {
  const key = parseKeyText(keyText);
  const value = parseValueText(valueText);
  return await withStoreOrClient(context, { ...options, mayCreate: true }, (kv, call) =>
    reportCommit(kv, () => kv.set(key, value, { ...call, expireIn: options.expireIn })),
  );
}

function createDeleteCommand(context: CliContext): Command {
  return new CliCommand("delete")
    .description("delete a key; succeeds if it does not exist")
    .argument("<key>", KEY_HELP)
    .sharedOptions(...CLIENT_OPTIONS)
    .examples(`kvorum delete '["user",1]'`)
    .action((keyText: string, options: WriteOptions) =>
      runCommand(context, options, () => deleteKey(context, keyText, options)),
    );
}

async function deleteKey(context: CliContext, keyText: string, options: WriteOptions): Promise<CommandReport> {
  const key = parseKeyText(keyText);
  const { result, tookMs, bookmark } = await withClient(context, options, async (kv, call) => {
    const [commit, durationMs] = await timed(() => kv.atomic().delete(key).commit(call));
    return { result: commit, tookMs: durationMs, bookmark: kv.bookmark };
  });
  const versionstamp = result.ok ? result.versionstamp : null;
  return {
    document: { ok: result.ok, versionstamp, bookmark, tookMs },
    text: `deleted at versionstamp ${versionstamp} in ${formatRoughMs(tookMs)}\n`,
  };
}

function createAtomicCommand(context: CliContext): Command {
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
    .action((steps: readonly string[], options: WriteOptions) =>
      runCommand(context, options, () => atomic(context, steps, options)),
    );
}

async function atomic(context: CliContext, steps: readonly string[], options: WriteOptions): Promise<CommandReport> {
  return await withClient(context, options, (kv, call) =>
    reportCommit(kv, () => gatherSteps(kv.atomic(), steps, options.expireIn).commit(call)),
  );
}
