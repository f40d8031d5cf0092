// Merges the output of the copies: a line that all of them print is passed on once. Each copy's lines stay in order.
import { LINE_WAIT_MS, WAITING_LINES_MAX } from "./limits.ts";

export interface OutputLine {
  readonly stream: "stdout" | "stderr";
  readonly text: string;
}

interface Waiting extends OutputLine {
  readonly regions: string[];
  readonly timer: NodeJS.Timeout;
}

export class SharedLines {
  readonly #copies: number;
  readonly #print: (label: string, line: OutputLine) => void;
  readonly #waiting: Waiting[] = [];

  constructor(copies: number, print: (label: string, line: OutputLine) => void) {
    this.#copies = copies;
    this.#print = print;
  }

  add(region: string, { stream, text }: OutputLine): void {
    const lastOwn = this.#waiting.findLastIndex(({ regions }) => regions.includes(region));
    const same = this.#waiting.findIndex((line, i) => i > lastOwn && line.stream === stream && line.text === text);
    const line = this.#waiting[same];
    if (line === undefined) {
      const timer = setTimeout(
        () => this.#release(this.#waiting.findIndex((other) => other.timer === timer) + 1),
        LINE_WAIT_MS,
      );
      // Directly after the copy's previous line, so that it can still share those that follow.
      this.#waiting.splice(lastOwn + 1, 0, { stream, text, regions: [region], timer });
      this.#release(this.#waiting.length - WAITING_LINES_MAX);
    } else if (line.regions.push(region) === this.#copies) {
      this.#release(same + 1);
    }
  }

  flush(): void {
    this.#release(this.#waiting.length);
  }

  #release(count: number): void {
    for (const line of this.#waiting.splice(0, count)) {
      clearTimeout(line.timer);
      for (const label of line.regions.length === this.#copies ? ["all"] : line.regions) {
        this.#print(label, line);
      }
    }
  }
}
