// kvorum queue: the length of a database's queue and its first messages, without consuming them.

import { counted, parseDatacenterId } from "@kvorum/base";
import { versionstampToHex } from "@kvorum/keyspace";
import { type PendingMessage, QUEUE_INSPECT_MESSAGES_MAX } from "@kvorum/kv";
import { inspectQueue, mustFindCluster } from "@kvorum/launchers";
import type { QueueInspection } from "@kvorum/protocol";
import { excerpt, type Json, readableValueToJson } from "@kvorum/sdk/typed-json";
import { type Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import type { ClientOptions } from "../frame/client.ts";
import { type CommandReport, type OutputOptions, runCommand } from "../frame/run-command.ts";
import { CliCommand, integerBetween } from "../input/options.ts";
import { formatTable } from "../output/table.ts";
import { embeddedOption, findStore, type StoreOptions } from "./embedded-store.ts";

/** Messages that `kvorum queue` lists unless told otherwise: one screen. */
const QUEUE_LISTED_DEFAULT = 20;

interface QueueOptions extends ClientOptions, StoreOptions, OutputOptions {
  readonly limit: number;
}

type Inspection = Omit<QueueInspection, "epoch" | "appliedIndex">;

export function createQueueCommand(context: CliContext): Command {
  return new CliCommand("queue")
    .description("show the length of a database's queue and its pending messages, without consuming them")
    .addOption(
      new Option("--limit <number>", "list at most this many messages")
        .argParser(integerBetween(0, QUEUE_INSPECT_MESSAGES_MAX))
        .default(QUEUE_LISTED_DEFAULT),
    )
    .addOption(embeddedOption())
    .sharedOptions("database", "timeout", "cluster", "json")
    .examples("kvorum queue", "kvorum queue --database shop --limit 0 --json", "kvorum queue --embedded ./data")
    .action((options: QueueOptions) => runCommand(context, options, () => reportQueue(context, options)));
}

async function reportQueue(context: CliContext, options: QueueOptions): Promise<CommandReport> {
  const { database = "" } = options;
  const queue = await inspect(context, options);
  const { counts, datacenter, isLeader, readAtMs } = queue;
  const length = counts.ready + counts.delayed + counts.inFlight;
  const messages = queue.messages.map(({ versionstamp, payload, ...status }) => ({
    versionstamp: versionstampToHex(versionstamp),
    ...status,
    message: payloadToJson(payload),
  }));
  return {
    document: { database, length, ...counts, messages, datacenter, isLeader, readAtMs },
    text: formatQueue(context, queue, length),
  };
}

async function inspect(context: CliContext, options: QueueOptions): Promise<Inspection> {
  const { cluster, database = "", limit: messagesMax, timeout: timeoutMs } = options;
  const directory = await findStore(context, options, { mayCreate: false });
  if (directory === undefined) {
    return await inspectQueue(mustFindCluster(context.directory, cluster), { database, messagesMax, timeoutMs });
  }
  const { inspectFolderQueue } = await import("@kvorum/embedded");
  const readAtMs = Date.now();
  const contents = await inspectFolderQueue(directory, { database, messagesMax, nowMs: readAtMs });
  return { ...contents, datacenter: parseDatacenterId("local"), isLeader: true, readAtMs };
}

function formatQueue(
  { paint }: CliContext,
  { counts, messages, datacenter, isLeader }: Inspection,
  length: number,
): string {
  const summary = `${counted(length, "message")}: ${counts.ready} ready, ${counts.delayed} delayed, ${counts.inFlight} in flight`;
  const columns = ["state", "due", "deliveries", "expired leases", "attempts left", "message"].map(
    (title) => ({ title, align: "left" }) as const,
  );
  const table = messages.length === 0 ? "" : formatTable(columns, messages.map(rowOf), paint);
  const omitted = length > messages.length ? `${length - messages.length} not listed; ` : "";
  const source = `read at ${datacenter}${isLeader ? "" : ", which is not the leader and may be behind"}`;
  return `${summary}\n${table}${paint.faint(omitted + source)}\n`;
}

function rowOf({
  state,
  dueAtMs,
  deliveries,
  expiredLeases,
  attemptsLeft,
  payload,
}: PendingMessage): readonly string[] {
  // Over gRPC a message can be enqueued for a time beyond the range of Date, where toJSON gives null.
  const status = state === "inFlight" ? ["in flight", ""] : [state, new Date(dueAtMs).toJSON() ?? "never"];
  return [
    ...status,
    `${deliveries}`,
    `${expiredLeases}`,
    `${attemptsLeft}`,
    excerpt(JSON.stringify(payloadToJson(payload))),
  ];
}

function payloadToJson(payload: Uint8Array): Json {
  return readableValueToJson({ encoding: "v8", data: payload });
}
