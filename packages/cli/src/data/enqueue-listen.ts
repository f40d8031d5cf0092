// kvorum enqueue | listen: produces and consumes a database's queue messages.
import { setTimeout as delay } from "node:timers/promises";
import { isTransient, KvorumError } from "@kvorum/base";
import { decodeValue } from "@kvorum/keyspace";
import type { Delivery, Operation, Outcome, QueueStep } from "@kvorum/kv";
import { type Submitter, v8Serializer } from "@kvorum/sdk";
import { encodeJsonValue } from "@kvorum/sdk/typed-json";
import { formatValueInLine, parseKeyText, parseValueText } from "@kvorum/sdk/value-text";
import { type Command, Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type ClientOptions, withClient } from "../frame/client.ts";
import { reportCommit } from "../frame/commit-report.ts";
import { type CommandReport, type OutputOptions, runCommand, runInterruptible } from "../frame/run-command.ts";
import { wholeMsBetween } from "../input/duration-argument.ts";
import { CLIENT_OPTIONS, CliCommand, collect, integerBetween } from "../input/options.ts";

/** Long-poll timeout of `listen`. */
const LISTEN_POLL_MS = 20_000;
/** A listener's retry delay, in ms: a few retries per election. */
const LISTEN_PAUSE_MS = 500;

import { requireCount } from "./require-count.ts";

interface EnqueueOptions extends ClientOptions, OutputOptions {
  readonly delay?: number;
  readonly backoff?: readonly number[];
  readonly ifUndelivered: readonly string[];
}

export function createEnqueueCommand(context: CliContext): Command {
  return new CliCommand("enqueue")
    .description("add a message to a database's queue, for at-least-once delivery")
    .argument("<value>", "a value, as for set")
    .addOption(
      new Option("--delay <duration>", "delay before the first delivery").argParser(
        wholeMsBetween(0, Number.MAX_SAFE_INTEGER),
      ),
    )
    .addOption(
      new Option("--backoff <duration,duration>", "retry intervals after failed deliveries, up to five").argParser(
        scheduleFrom,
      ),
    )
    .addOption(
      new Option("--if-undelivered <key>", "key that receives the message if every delivery fails; repeatable")
        .argParser(collect)
        .default([]),
    )
    .sharedOptions(...CLIENT_OPTIONS)
    .examples(
      `kvorum enqueue '{"mail":"ada@example.com"}'`,
      `kvorum enqueue '"tick"' --delay 1m --backoff 1s,5s --if-undelivered '["lost","tick"]'`,
    )
    .action((valueText: string, options: EnqueueOptions) =>
      runCommand(context, options, () => enqueue(context, valueText, options)),
    );
}

function scheduleFrom(text: string): readonly number[] {
  const parse = wholeMsBetween(0, Number.MAX_SAFE_INTEGER);
  return text.split(",").map((part) => parse(part.trim()));
}

async function enqueue(context: CliContext, valueText: string, options: EnqueueOptions): Promise<CommandReport> {
  const message = parseValueText(valueText);
  const { delay, backoff: backoffSchedule, ifUndelivered } = options;
  const keysIfUndelivered = ifUndelivered.map(parseKeyText);
  return await withClient(context, options, (kv, call) =>
    reportCommit(kv, () => kv.enqueue(message, { ...call, delay, backoffSchedule, keysIfUndelivered })),
  );
}

interface ListenOptions extends ClientOptions, OutputOptions {
  readonly count?: number;
}

export function createListenCommand(context: CliContext): Command {
  return new CliCommand("listen")
    .description("print and acknowledge the messages of a database's queue, until Ctrl-C")
    .addOption(
      new Option("--count <number>", "exit after this many results").argParser(
        integerBetween(1, Number.MAX_SAFE_INTEGER),
      ),
    )
    .sharedOptions(...CLIENT_OPTIONS)
    .examples("kvorum listen", "kvorum listen --count 1 --json")
    .action((options: ListenOptions) => runListen(context, options));
}

async function runListen(context: CliContext, options: ListenOptions): Promise<void> {
  await runInterruptible(context, { ...options, printsErrorIfInterrupted: true }, ({ signal }) =>
    withClient(context, { ...options, isLongRunning: true }, async (_kv, _call, submitter) => {
      await listen(context, submitter, { ...options, signal });
      requireCount(options, signal);
      return null;
    }),
  );
}

/**
 * Prints and then acknowledges one message at a time, so a message is redelivered if the listener dies in between.
 * Keeps listening while there is no leader.
 */
async function listen(
  context: CliContext,
  submitter: Submitter,
  options: ListenOptions & { readonly signal: AbortSignal },
): Promise<void> {
  const interrupted = new Promise<null>((resolve) => {
    options.signal.addEventListener("abort", () => resolve(null), { once: true });
  });
  for (let heard = 0; heard < (options.count ?? Number.POSITIVE_INFINITY) && !options.signal.aborted;) {
    const take = step(options, { kind: "take", messagesMax: 1 }, LISTEN_POLL_MS);
    const outcome = await Promise.race([submitter.submit(take), interrupted]);
    if (outcome?.kind === "failed" && isTransient(outcome.code)) {
      context.stderr.write(`still listening: ${outcome.message}\n`);
      await Promise.race([delay(LISTEN_PAUSE_MS), interrupted]);
      continue;
    }
    const [delivery] = outcome === null ? [] : deliveriesOf(outcome);
    if (delivery !== undefined) {
      print(context, options, delivery);
      await finish(submitter, options, delivery);
      heard += 1;
    }
  }
}

async function finish(submitter: Submitter, options: ListenOptions, delivery: Delivery): Promise<void> {
  const { versionstamp, position, delivery: number } = delivery;
  const deliveries = [{ versionstamp, position, delivery: number, ok: true }];
  deliveriesOf(await submitter.submit(step(options, { kind: "finish", deliveries }, options.timeout)));
}

function step({ database }: ListenOptions, queueStep: QueueStep, timeoutMs: number): Operation {
  return { kind: "queue", step: queueStep, timeoutMs, ...(database === undefined ? {} : { database }) };
}

function deliveriesOf(outcome: Outcome): readonly Delivery[] {
  if (outcome.kind === "queue") {
    return outcome.deliveries;
  }
  const { code, message } =
    outcome.kind === "failed" ? outcome : { code: "internal" as const, message: `found ${outcome.kind}` };
  throw new KvorumError(code, `listening to the queue: ${message}`);
}

/** With --json a line per message. */
function print(context: CliContext, { json }: ListenOptions, { payload, delivery }: Delivery): void {
  const message = decodeValue({ encoding: "v8", data: payload }, v8Serializer);
  const again = delivery > 1 ? context.paint.faint(`  delivery ${delivery}`) : "";
  context.stdout.write(
    json
      ? `${JSON.stringify({ message: encodeJsonValue(message), delivery })}\n`
      : `${formatValueInLine(message)}${again}\n`,
  );
}
