// Reads the log of a range while an archiver may be merging it.
import type { ObjectStore } from "../stores/object-store.ts";
import { type Batch, fetchSegments, isDamage } from "./archive-format.ts";
import { excluding, historyNamed, readHistories } from "./catalog.ts";
import { chainAfter, isOn, piecesOn, type Range } from "./ranges.ts";

/** With the name of its segment. */
export type NamedBatch = Batch & { readonly name: string };

/**
 * Yields consecutive entries. In place of a segment that is gone or damaged, it reads any other that has them.
 * @throws KvorumError data_corrupt — no intact segment has an entry up to `neededIndex`. After that index, the log just ends.
 */
export async function* readLog(
  store: ObjectStore,
  { history, spans, pieces }: Range,
  { afterIndex, neededIndex }: { readonly afterIndex: number; readonly neededIndex: number },
): AsyncGenerator<NamedBatch> {
  const unreadable = new Set<string>();
  let index = afterIndex;
  for (let chain = chainAfter(pieces, index); ;) {
    try {
      for await (const { segment, decode } of fetchSegments(
        store,
        chain.map((piece) => piece.segment),
      )) {
        for (const batch of decode()) {
          const entries = batch.entries.filter((entry) => entry.index > index && isOn(spans, entry));
          index += entries.length;
          const digest = entries.at(-1) === batch.entries.at(-1) ? batch.digest : "";
          yield* entries.length === 0 ? [] : [{ name: segment.name, entries, digest }];
        }
      }
      return;
    } catch (error) {
      if (!isDamage(error)) {
        throw error;
      }
      unreadable.add(String(error.details.object));
      const current = excluding(historyNamed(await readHistories(store), history.name), unreadable);
      chain = chainAfter(piecesOn(current, spans), index);
      if ((chain.at(-1)?.last ?? index) < neededIndex) {
        throw error;
      }
    }
  }
}
