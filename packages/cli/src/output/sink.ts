// A command's output stream, with the properties of its terminal.
import type { Writable } from "node:stream";

export interface TextSink {
  write(text: string): void;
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

/** Wraps a stream of this process as a sink, with its current window size. */
export function sinkFrom(stream: Writable & Pick<NodeJS.WriteStream, "isTTY" | "columns" | "rows">): TextSink {
  return {
    write: (text) => {
      stream.write(text);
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
