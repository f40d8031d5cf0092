// Decides which exceptions are counted together. Nothing tells an id in a message from a status, so messages are compared as they are.
import { mustExist, sumOf } from "@kvorum/base";
import type { FunctionException } from "./function-schema.ts";
import { EXCEPTION_TEXTS_MAX } from "./limits.ts";

type Counted = Pick<FunctionException, "kind" | "place" | "text" | "count" | "hasOtherTexts">;

interface ExceptionGroup<T> {
  /** The first member, with the count of all. */
  readonly total: T & Counted;
  readonly members: readonly T[];
}

/**
 * Of one kind and place, each of the most frequent messages that recur is a group, and the other messages are one more.
 * @param all in the order of their first occurrence, which the groups keep
 */
export function groupExceptions<T extends Counted>(all: readonly T[]): readonly ExceptionGroup<T>[] {
  const originOf = ({ kind, place }: T): string => JSON.stringify([kind, place]);
  const separate = new Set([...Map.groupBy(all, originOf).values()].flatMap(withFrequentText));
  const groups = Map.groupBy(all, (it) => `${originOf(it)}${separate.has(it) ? ` ${it.text}` : ""}`);
  return [...groups.values()].map((members) => {
    const first = mustExist(members[0], "an exception");
    const hasOtherTexts = members.some((it) => it.hasOtherTexts || it.text !== first.text);
    return { total: { ...first, count: countOf(members), ...(hasOtherTexts && { hasOtherTexts }) }, members };
  });
}

function withFrequentText<T extends Counted>(ofOrigin: readonly T[]): readonly T[] {
  const exact = ofOrigin.filter(({ hasOtherTexts }) => !hasOtherTexts);
  return [...Map.groupBy(exact, ({ text }) => text).values()]
    .filter((same) => countOf(same) > 1)
    .sort((a, b) => countOf(b) - countOf(a))
    .slice(0, EXCEPTION_TEXTS_MAX)
    .flat();
}

function countOf(exceptions: readonly Counted[]): number {
  return sumOf(exceptions, ({ count }) => count);
}
