// A command's output stream, with the properties of its terminal.

import type { Writable } from "node:stream";
import { escapeControls } from "@kvorum/base";

export interface TextSink {
  /** Shows control characters as text, since any of it may be a user's. Only a terminal gets the colors of paint.ts.
   * `before` precedes it unchanged: cursor movements, or another program's output. */
  write(text: string, trusted?: { readonly before: string }): void;
  /** Resolves when the stream has drained. Absent: the stream does not buffer. */
  readonly caughtUp?: () => Promise<void>;
  /** The output is a terminal, so lines may be redrawn. */
  readonly isTty: boolean;
  readonly columns: number;
  /** Terminal height; undefined if unknown. */
  readonly rows?: number | undefined;
}

/** Columns of output that goes to a file or pipe, or to a terminal that does not know its size and says 0 (as in some containers). */
const COLUMNS_DEFAULT = 100;

// biome-ignore lint/suspicious/noControlCharactersInRegex: terminal escape sequences begin with one
const OWN_STYLE = /(\u001b\[(?:1|2|22|3[1239])m)/;

/** Wraps a stream of this process as a sink, with its current window size. */
export function sinkFrom(stream: Writable & Pick<NodeJS.WriteStream, "isTTY" | "columns" | "rows">): TextSink {
  return {
    write: (text, { before } = { before: "" }) => {
      const parts = stream.isTTY === true ? text.split(OWN_STYLE) : [text];
      stream.write(before + parts.map((part, i) => (i % 2 === 0 ? escapeControls(part) : part)).join(""));
    },
    caughtUp: async () => {
      if (stream.writableNeedDrain) {
        await new Promise<void>((resolve) => stream.once("drain", resolve));
      }
    },
    isTty: stream.isTTY === true,
    get columns() {
      return stream.isTTY === true && stream.columns > 0 ? stream.columns : COLUMNS_DEFAULT;
    },
    get rows() {
      return stream.isTTY === true && stream.rows > 0 ? stream.rows : undefined;
    },
  };
}
