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

  add(region: string, line: OutputLine): void {
    // A copy's lines stay in order, so this one belongs after its previous one.
    const start = this.#waiting.findLastIndex(({ regions }) => regions.includes(region)) + 1;
    const same = this.#waiting.slice(start).find(({ stream, text }) => stream === line.stream && text === line.text);
    if (same === undefined) {
      // As early as it may be, so that the copy can still share the lines that follow.
      this.#insert(start, region, line);
      return;
    }
    same.regions.push(region);
    if (same.regions.length === this.#copies) {
      this.#releaseThrough(same);
    }
  }

  flush(): void {
    this.#releaseFirst(this.#waiting.length);
  }

  #insert(at: number, region: string, { stream, text }: OutputLine): void {
    const timer = setTimeout(() => this.#releaseThrough(line), LINE_WAIT_MS);
    const line: Waiting = { stream, text, regions: [region], timer };
    this.#waiting.splice(at, 0, line);
    if (this.#waiting.length > WAITING_LINES_MAX) {
      this.#releaseFirst(1);
    }
  }

  #releaseThrough(line: Waiting): void {
    this.#releaseFirst(this.#waiting.indexOf(line) + 1);
  }

  #releaseFirst(count: number): void {
    for (const line of this.#waiting.splice(0, count)) {
      clearTimeout(line.timer);
      for (const label of line.regions.length === this.#copies ? ["all"] : line.regions) {
        this.#print(label, line);
      }
    }
  }
}
