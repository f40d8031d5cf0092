// The connected pages. Each receives the history, then live updates, as server-sent events.
import type { Update } from "../protocol/update.ts";
import { UNREAD_BYTES_MAX } from "./limits.ts";

type Page = ReadableStreamDefaultController<Uint8Array>;

export class Subscribers {
  readonly #pages = new Set<Page>();
  readonly #onChange: (pages: number) => void;

  /** @param onChange called with the number of pages when one connects or disconnects */
  constructor(onChange: (pages: number) => void) {
    this.#onChange = onChange;
  }

  /** A new page's update stream. Cancelling it disconnects the page. */
  admit(history: readonly Update[]): ReadableStream<Uint8Array> {
    let admitted: Page;
    return new ReadableStream<Uint8Array>(
      {
        start: (page) => {
          admitted = page;
          page.enqueue(encode(history));
          this.#pages.add(page);
          this.#onChange(this.#pages.size);
        },
        cancel: () => this.#forget(admitted),
      },
      new ByteLengthQueuingStrategy({ highWaterMark: UNREAD_BYTES_MAX }),
    );
  }

  tell(updates: readonly Update[]): void {
    if (this.#pages.size === 0) {
      return;
    }
    const bytes = encode(updates);
    for (const page of this.#pages) {
      if ((page.desiredSize ?? 0) > 0) {
        page.enqueue(bytes);
      } else {
        this.#forget(page);
        page.error(new Error("the page does not keep up with its updates"));
      }
    }
  }

  /** Closes all streams. Queued updates are still delivered. */
  dismiss(): void {
    for (const page of this.#pages) {
      this.#forget(page);
      page.close();
    }
  }

  #forget(page: Page): void {
    if (this.#pages.delete(page)) {
      this.#onChange(this.#pages.size);
    }
  }
}

/** One event; JSON has no line breaks of its own. */
function encode(updates: readonly Update[]): Uint8Array {
  return new TextEncoder().encode(`data: ${JSON.stringify(updates)}\n\n`);
}
