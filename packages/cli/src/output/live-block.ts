// A repeatedly updated block of text: redrawn on a terminal, appended elsewhere.
import type { TextSink } from "./sink.ts";

/** Moves the cursor home and clears the screen: a block may be taller or wider than the screen. */
const CLEAR_SCREEN = "\u001b[H\u001b[0J";

export interface LiveBlock {
  /** @param text whole lines */
  show(text: string): void;
}

export function createLiveBlock(sink: TextSink): LiveBlock {
  return sink.isTty
    ? { show: (text) => sink.write(text, { before: CLEAR_SCREEN }) }
    : { show: (text) => sink.write(`${text}\n`) };
}
