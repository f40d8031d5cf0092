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

const EXAMPLE = `'["sessions"]=30d'`;

export function prefixExpiryOption(): Option {
  return new Option(
    "--expire-in <prefix=duration>",
    `from a URL: expire the keys with this prefix this long after the import began, as in ${EXAMPLE}; repeatable`,
  ).argParser((text, before: readonly PrefixExpiry[] = []): readonly PrefixExpiry[] => {
    const [, prefixText, duration] = /^(.+)=(.+)$/s.exec(text) ?? [];
    // A plain number would mean milliseconds, and so delete the records at once.
    if (prefixText === undefined || duration === undefined || findDurationMs(duration) === undefined) {
      throw new InvalidArgumentError(`expected a key prefix and a duration with its unit, such as ${EXAMPLE}.`);
    }
    const prefix = parsePrefix(prefixText);
    if (before.some((other) => equalBytes(encodeKey(other.prefix), encodeKey(prefix)))) {
      throw new InvalidArgumentError("this prefix already has a duration.");
    }
    return [...before, { prefix, durationMs: wholeMsBetween(1, IMPORT_EXPIRE_IN_MS_MAX)(duration) }];
  });
}

function parsePrefix(text: string): Key {
  try {
    return parseKeyText(text);
  } catch (error) {
    throw new InvalidArgumentError(`${KvorumError.from(error).message}; write it as in ${EXAMPLE}.`);
  }
}
