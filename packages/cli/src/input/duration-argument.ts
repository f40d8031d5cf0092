// Durations as people write them on a command line: 2s, 500ms, 1h30m; a plain number is in milliseconds.
import { findDurationMs, formatDuration } from "@kvorum/base";
import { InvalidArgumentError, type Option } from "commander";

const PLAIN_NUMBER = /^(?:\d+\.?\d*|\.\d+)$/;

/** Undefined if the text is no duration. */
export function findDurationArgumentMs(text: string): number | undefined {
  return PLAIN_NUMBER.test(text) ? Number(text) : findDurationMs(text);
}

/** A parser for commander, in ms; anything else is a usage error. */
export function durationMsBetween(lowMs: number, highMs: number): (text: string) => number {
  return (text) => {
    const durationMs = findDurationArgumentMs(text);
    if (durationMs === undefined || durationMs < lowMs || durationMs > highMs) {
      const range = `${formatDuration(lowMs)} ${highMs === Number.MAX_SAFE_INTEGER ? "or more" : `to ${formatDuration(highMs)}`}`;
      throw new InvalidArgumentError(`expected ${range}, such as 2s or 500ms; a plain number is in milliseconds.`);
    }
    return durationMs;
  };
}

/** The same for what is counted in whole milliseconds. */
export function wholeMsBetween(lowMs: number, highMs: number): (text: string) => number {
  const parse = durationMsBetween(lowMs, highMs);
  return (text) => {
    const durationMs = parse(text);
    if (!Number.isInteger(durationMs)) {
      throw new InvalidArgumentError("expected whole milliseconds.");
    }
    return durationMs;
  };
}

/**
 * Says how the plain numbers in a duration option were read, since other tools count in seconds. Undefined if seconds cannot have
 * been meant: the option's name has the unit, or it would refuse that many seconds.
 */
export function findUnitNote(option: Option, text: string): string | undefined {
  const withUnit = (unit: string): string =>
    text.replace(/(?<=^|[=,])[^=,]+(?=,|$)/g, (part) =>
      PLAIN_NUMBER.test(part) && Number(part) > 0 ? part + unit : part,
    );
  if (!option.flags.includes("duration") || option.name().endsWith("-ms") || withUnit("s") === text) {
    return undefined;
  }
  try {
    option.parseArg?.(withUnit("s"), undefined);
  } catch {
    return undefined;
  }
  return `${option.long} ${text} means ${withUnit("ms")}; for seconds, write ${withUnit("s")}`;
}
