// --expire-in PREFIX=DURATION: gives imported records the expiry that KV Connect does not carry.
import { equalBytes, findDurationMs, KvorumError } from "@kvorum/base";
import { encodeKey, type Key } from "@kvorum/keyspace";
import { parseKeyText } from "@kvorum/sdk/value-text";
import { InvalidArgumentError, Option } from "commander";
import { IMPORT_EXPIRE_IN_MS_MAX } from "../limits.ts";
import { wholeMsBetween } from "./duration-argument.ts";

export interface PrefixExpiry {
  readonly prefix: Key;
  readonly durationMs: number;
}

const NONE = "none";
const EXAMPLE = `'["sessions"]=30d'`;

/** Its value is an empty list for `none`, and undefined if the option is absent. */
export function prefixExpiryOption(): Option {
  return new Option(
    "--expire-in <prefix=duration>",
    `required for a URL: expire the keys with this prefix this long after the import began, as in ${EXAMPLE}; repeatable; ${NONE} if no key expires`,
  ).argParser((text, before: readonly PrefixExpiry[] | undefined): readonly PrefixExpiry[] => {
    if (before !== undefined && (text === NONE || before.length === 0)) {
      throw new InvalidArgumentError(`${NONE} cannot be combined with another --expire-in.`);
    }
    if (text === NONE) {
      return [];
    }
    const [, prefixText, duration] = /^(.+)=(.+)$/s.exec(text) ?? [];
    // A plain number would mean milliseconds, and so delete the records at once.
    if (prefixText === undefined || duration === undefined || findDurationMs(duration) === undefined) {
      throw new InvalidArgumentError(
        `expected a key prefix and a duration with its unit, such as ${EXAMPLE}, or ${NONE}.`,
      );
    }
    const prefix = parsePrefix(prefixText);
    if (before?.some((other) => equalBytes(encodeKey(other.prefix), encodeKey(prefix)))) {
      throw new InvalidArgumentError("this prefix already has a duration.");
    }
    return [...(before ?? []), { prefix, durationMs: wholeMsBetween(1, IMPORT_EXPIRE_IN_MS_MAX)(duration) }];
  });
}

function parsePrefix(text: string): Key {
  try {
    return parseKeyText(text);
  } catch (error) {
    throw new InvalidArgumentError(`${KvorumError.from(error).message}; write it as in ${EXAMPLE}.`);
  }
}
