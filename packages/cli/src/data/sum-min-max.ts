// kvorum sum | min | max: atomic numeric mutations, without a read.

import { KvorumError } from "@kvorum/base";
import { parseKeyText } from "@kvorum/sdk/value-text";
import { Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type ClientOptions, withClient } from "../frame/client.ts";
import { reportCommit } from "../frame/commit-report.ts";
import { type CommandReport, type OutputOptions, runCommand } from "../frame/run-command.ts";
import { CLIENT_OPTIONS, CliCommand, KEY_HELP } from "../input/options.ts";
import { gatherSum, parseOperandText, parseU64Text } from "../input/write-argument.ts";

type WriteOptions = ClientOptions & OutputOptions;

interface SumOptions extends WriteOptions {
  readonly number?: boolean;
  readonly min?: string;
  readonly max?: string;
  readonly clamp?: boolean;
}

export function createSumCommand(context: CliContext): CliCommand {
  const command = new CliCommand("sum")
    .description("add the operand to a key's numeric value; a missing key is set to the operand")
    .argument("<key>", KEY_HELP)
    .argument("<n>", "7 for a KvU64, which wraps around at 2^64, or 7n for a bigint; with --number for a number")
    .option("--number", "the operand is a JavaScript number, such as 0.5")
    .addOption(new Option("--min <n>", "bound of the result; not supported for a KvU64"))
    .addOption(new Option("--max <n>", "bound of the result; not supported for a KvU64"))
    .option("--clamp", "clamp a result that exceeds a bound instead of failing");
  return addWriteOptions(command)
    .examples(
      `kvorum sum '["visits"]' 1`,
      `kvorum sum '["balance"]' -- -5n`,
      `kvorum sum '["stock"]' 2n --max 10n --clamp`,
    )
    .action((keyText: string, operandText: string, options: SumOptions) =>
      runCommand(context, options, () => sum(context, { keyText, operandText }, options)),
    );
}

export function createExtremumCommand(context: CliContext, name: "min" | "max"): CliCommand {
  const which = name === "min" ? "smaller" : "larger";
  const command = new CliCommand(name)
    .description(`set a KvU64 to the ${which} of its value and the operand; a missing key is set to the operand`)
    .argument("<key>", KEY_HELP)
    .argument("<n>", "7, a KvU64");
  return addWriteOptions(command)
    .examples(`kvorum ${name} '["score","${name === "min" ? "lowest" : "highest"}"]' 120`)
    .action((keyText: string, operandText: string, options: WriteOptions) =>
      runCommand(context, options, () => extremum(context, { name, keyText, operandText }, options)),
    );
}

function addWriteOptions(command: CliCommand): CliCommand {
  return command.sharedOptions(...CLIENT_OPTIONS);
}

interface Arguments {
  readonly keyText: string;
  readonly operandText: string;
}

async function sum(
  context: CliContext,
  { keyText, operandText }: Arguments,
  { number = false, clamp, ...options }: SumOptions,
): Promise<CommandReport> {
  const key = parseKeyText(keyText);
  const operand = parseOperandText(operandText, number);
  const bounds = { min: boundFrom(options.min, number), max: boundFrom(options.max, number), clamp };
  return await withClient(context, options, (kv, call) =>
    reportCommit(kv, () => gatherSum(kv.atomic(), key, operand, bounds).commit(call)),
  ).catch(adviseOnOperand);
}

/** The store's own message, which is Deno's, names neither the forms of an operand nor the option. */
function adviseOnOperand(thrown: unknown): never {
  if (thrown instanceof Error && /^Cannot sum|non-U64 value/.test(thrown.message)) {
    const remedy =
      "give the operand the type of the stored value: 1 --number for a number, 1n for a bigint, or 1 for a KvU64";
    throw new KvorumError("invalid_argument", thrown.message, { remedy, cause: thrown });
  }
  throw thrown;
}

function boundFrom(text: string | undefined, isNumber: boolean): number | bigint | undefined {
  const bound = text === undefined ? undefined : parseOperandText(text, isNumber);
  return typeof bound === "object" ? bound.value : bound;
}

async function extremum(
  context: CliContext,
  { name, keyText, operandText }: Arguments & { readonly name: "min" | "max" },
  options: WriteOptions,
): Promise<CommandReport> {
  const key = parseKeyText(keyText);
  const value = parseU64Text(operandText);
  return await withClient(context, options, (kv, call) =>
    reportCommit(kv, () => kv.atomic().mutate({ type: name, key, value }).commit(call)),
  );
}
