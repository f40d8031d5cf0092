// kvorum watch: prints the values of keys, initially and on every change.
import type { KvEntryMaybe } from "@kvorum/sdk";
import { encodeJsonValue } from "@kvorum/sdk/typed-json";
import { formatKey, formatValueInLine, parseKeyText } from "@kvorum/sdk/value-text";
import { type Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type ClientOptions, formatProvenance, provenanceToJson, withClient } from "../frame/client.ts";
import { type OutputOptions, runInterruptible } from "../frame/run-command.ts";
import { sessionOf } from "../input/consistency-options.ts";
import { CLIENT_OPTIONS, CliCommand, integerBetween } from "../input/options.ts";
import { requireCount } from "./require-count.ts";

interface WatchOptions extends ClientOptions, OutputOptions {
  readonly consistency: "strong" | "session" | "eventual";
  readonly bookmark?: string;
  readonly count?: number;
}

type Entries = readonly KvEntryMaybe<unknown>[];

export function createWatchCommand(context: CliContext): Command {
  return new CliCommand("watch")
    .description("print the values of keys now and after every change, until Ctrl-C; rapid changes are coalesced")
    .argument("<keys...>", "up to ten keys; values printed together come from one snapshot")
    .addOption(
      new Option("--consistency <level>", "consistency level of the watch")
        .choices(["strong", "session", "eventual"])
        .default("eventual"),
    )
    .addOption(
      new Option("--bookmark <text>", "with --consistency session: the bookmark from an earlier --json result"),
    )
    .addOption(
      new Option("--count <number>", "exit after this many results").argParser(
        integerBetween(1, Number.MAX_SAFE_INTEGER),
      ),
    )
    .sharedOptions(...CLIENT_OPTIONS)
    .examples(`kvorum watch '["user",1]'`, `kvorum watch '["game",7]' '["turn",7]' --region asia-southeast1 --json`)
    .action((keyTexts: readonly string[], options: WatchOptions) => runWatch(context, keyTexts, options));
}

async function runWatch(context: CliContext, keyTexts: readonly string[], options: WatchOptions): Promise<void> {
  await runInterruptible(context, { ...options, printsErrorIfInterrupted: true }, async ({ signal }) => {
    await watch(context, keyTexts, { ...options, signal });
    requireCount(options, signal);
    return null;
  });
}

async function watch(
  context: CliContext,
  keyTexts: readonly string[],
  options: WatchOptions & { readonly signal: AbortSignal },
): Promise<void> {
  const keys = keyTexts.map(parseKeyText);
  const { consistency, count = Number.POSITIVE_INFINITY, signal } = options;
  await withClient(context, { ...options, isLongRunning: true }, async (kv) => {
    const reader = sessionOf(kv, options).watch(keys, { consistency }).getReader();
    signal.addEventListener("abort", () => void reader.cancel(), { once: true });
    for (let seen = 0; seen < count; seen++) {
      const { value, done } = await reader.read();
      if (done) {
        break;
      }
      context.stdout.write(format(context, options, value));
    }
    await reader.cancel();
  });
}

/** With --json a line per change. */
function format({ paint }: CliContext, { json }: WatchOptions, entries: Entries): string {
  if (json) {
    const documents = entries.map(({ key, value, versionstamp }) => ({
      key: encodeJsonValue(key),
      value: encodeJsonValue(value),
      versionstamp,
    }));
    return `${JSON.stringify({ entries: documents, provenance: provenanceToJson(entries[0]?.provenance ?? null) })}\n`;
  }
  const lines = entries.map(({ key, value, versionstamp }) => {
    const shown = versionstamp === null ? paint.faint("no such key") : formatValueInLine(value);
    return `${formatKey(key)}  ${shown}  ${paint.faint(versionstamp ?? "")}`.trimEnd();
  });
  const [first] = entries;
  const from = first === undefined ? "" : `${paint.faint(formatProvenance(first.provenance))}\n`;
  return `${lines.join("\n")}\n${from}`;
}
