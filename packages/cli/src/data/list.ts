// kvorum list: the keys of a range in order.
import { KvorumError } from "@kvorum/base";
import type { KvListSelector, KvProvenance } from "@kvorum/sdk";
import { parseKeyText } from "@kvorum/sdk/value-text";
import { type Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import type { ClientOptions } from "../frame/client.ts";
import { EntryLines, type EntryPrinter, JsonEntries } from "../frame/entry-printer.ts";
import { type OutputOptions, runCommand } from "../frame/run-command.ts";
import { addConsistencyOptions, type ConsistencyOptions, levelFrom, sessionOf } from "../input/consistency-options.ts";
import { CliCommand, integerBetween } from "../input/options.ts";
import { LIST_LIMIT_DEFAULT, LIST_LIMIT_MAX } from "../limits.ts";
import { embeddedOption, type StoreOptions, withStoreOrClient } from "./embedded-store.ts";

type ListOptions = ClientOptions &
  StoreOptions &
  OutputOptions &
  ConsistencyOptions & {
    readonly start?: string;
    readonly end?: string;
    readonly limit: number;
    readonly cursor?: string;
    readonly reverse?: boolean;
  };

/** A prefix whose last part has a wildcard, or ends with a separator, as the keys of other stores do. */
const PATTERN_LIKE = /(?:\*[^"]*|[:/])"\s*\]\s*$/;

export function createListCommand(context: CliContext): Command {
  const command = new CliCommand("list")
    .description("read the keys under a prefix, or from --start (inclusive) to --end (exclusive)")
    .argument("[prefix]", "the first parts of a key, as an array (default: every key)")
    .option("--start <key>", "first key")
    .option("--end <key>", "end key (exclusive)")
    .addOption(
      new Option("--limit <number>", "maximum number of entries")
        .default(LIST_LIMIT_DEFAULT)
        .argParser(integerBetween(1, LIST_LIMIT_MAX)),
    )
    .option("--cursor <text>", "continue from the cursor of an earlier list of the same range")
    .option("--reverse", "list in descending key order")
    .sharedOptions("database", "region");
  return addConsistencyOptions(command)
    .sharedOptions("timeout", "cluster")
    .addOption(embeddedOption())
    .sharedOptions("json")
    .examples(
      `kvorum list '["user"]' --limit 10`,
      `kvorum list --start '["user",1]' --end '["user",100]' --reverse --json`,
    )
    .action((prefixText: string | undefined, options: ListOptions) => {
      const printer = options.json === true ? new JsonEntries() : new EntryLines(context.paint);
      return runCommand(context, { ...options, openDocument: printer }, () =>
        list(context, prefixText, options, printer),
      );
    });
}

/** Streams entries as they are read: they may not fit in memory, and `list | head` returns quickly. */
async function list(
  context: CliContext,
  prefixText: string | undefined,
  options: ListOptions,
  printer: EntryPrinter,
): Promise<null> {
  const selector = selectorFrom(prefixText, options);
  const consistency = levelFrom(options);
  const { stdout } = context;
  await withStoreOrClient(context, { ...options, mayCreate: false }, async (kv, call) => {
    const { limit, reverse } = options;
    const session = sessionOf(kv, options);
    const iterator = session.list(selector, { limit, reverse, consistency, cursor: options.cursor, ...call });
    let count = 0;
    let provenance: KvProvenance | null = null;
    try {
      for await (const entry of iterator) {
        stdout.write(printer.entry(entry));
        await stdout.caughtUp?.();
        count++;
        provenance = entry.provenance;
      }
    } catch (cause) {
      // The SDK refuses a cursor with a TypeError, as Deno does.
      if (cause instanceof TypeError && cause.message.includes("cursor")) {
        const text = `--cursor takes the cursor of an earlier list of the same range, found ${JSON.stringify(options.cursor)}`;
        throw new KvorumError("invalid_argument", text, { cause });
      }
      throw cause;
    }
    const cursor = count === 0 ? "" : iterator.cursor;
    stdout.write(printer.end({ count, cursor, provenance, bookmark: session.bookmark }));
    if (count === 0 && PATTERN_LIKE.test(prefixText ?? "")) {
      context.stderr.write(
        `a prefix matches whole key parts, without wildcards; for a part's beginning, use --start '["user:"]' --end '["user;"]'\n`,
      );
    }
  });
  return null;
}

function selectorFrom(prefixText: string | undefined, { start, end }: ListOptions): KvListSelector {
  const bounds = {
    ...(start === undefined ? {} : { start: parseKeyText(start) }),
    ...(end === undefined ? {} : { end: parseKeyText(end) }),
  };
  if (prefixText !== undefined) {
    return { prefix: parseKeyText(prefixText), ...bounds };
  }
  if (bounds.start !== undefined && bounds.end !== undefined) {
    return { start: bounds.start, end: bounds.end };
  }
  if (bounds.start !== undefined || bounds.end !== undefined) {
    throw new KvorumError(
      "invalid_argument",
      "without a prefix, --start and --end must be used together; for an open range, give the empty prefix '[]'",
    );
  }
  return { prefix: [] };
}
