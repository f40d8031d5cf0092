// Progress of a long operation: one redrawn line on a terminal, one line per step elsewhere.
import type { Paint } from "./paint.ts";
import type { TextSink } from "./sink.ts";

export interface ProgressLine {
  /** @param fraction the fraction completed, 0..1; null or absent while unknown */
  readonly show: (message: string, fraction?: number | null) => void;
  /** Clears the line, if it is shown: what is written next starts at its beginning. */
  readonly clear: () => void;
}

const BAR_CHARACTERS = 24;
const CLEAR_LINE = "\r\u001b[2K";

export function createProgressLine(sink: TextSink, paint: Paint): ProgressLine {
  return sink.isTty ? createRedrawnLine(sink, paint) : createPlainLines(sink);
}

function createRedrawnLine(sink: TextSink, paint: Paint): ProgressLine {
  let isShown = false;
  return {
    show: (message, fraction = null) => {
      isShown = true;
      const bar = fraction === null ? "" : `${formatBar(fraction, paint)} `;
      const width = sink.columns - (fraction === null ? 0 : BAR_COLUMNS + 1) - 1;
      sink.write(`${bar}${message.slice(0, width)}`, { before: CLEAR_LINE });
    },
    clear: () => {
      if (isShown) {
        sink.write("", { before: CLEAR_LINE });
      }
      isShown = false;
    },
  };
}

/** Prints each message once, however often its fraction changes. */
function createPlainLines(sink: TextSink): ProgressLine {
  let shown = "";
  return {
    show: (message) => {
      if (message !== shown) {
        sink.write(`${message}\n`);
        shown = message;
      }
    },
    clear: () => {},
  };
}

/** Columns of formatBar. */
export const BAR_COLUMNS: number = BAR_CHARACTERS + 5;

/** A bar and its percentage; `fraction` 0..1. */
export function formatBar(fraction: number, paint: Paint): string {
  const filled = Math.round(Math.min(1, Math.max(0, fraction)) * BAR_CHARACTERS);
  const percent = `${Math.floor(fraction * 100)}`.padStart(3);
  return `${paint.good("━".repeat(filled))}${paint.faint("━".repeat(BAR_CHARACTERS - filled))} ${percent}%`;
}
