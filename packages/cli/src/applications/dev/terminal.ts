// What `kvorum dev` prints while the application runs. With --json all of it goes to standard error.

import { counted } from "@kvorum/base";
import type { ProfiledRequest } from "@kvorum/profile";
import type { CliContext } from "../../frame/cli-context.ts";
import type { Paint } from "../../output/paint.ts";
import type { TextSink } from "../../output/sink.ts";
import { REQUEST_LINES_PER_SECOND_MAX } from "./limits.ts";
import { formatRequest } from "./profile-text.ts";
import { type OutputLine, SharedLines } from "./shared-lines.ts";

// biome-ignore lint/suspicious/noControlCharactersInRegex: terminal escape sequences begin with one
const ESCAPE_SEQUENCE = /\x1b(?:\[[0-9;?]*[A-Za-z]|c)/g;
const LISTENING_LINE = /^(?:deno serve: )?Listening on https?:\/\/\S+:(\d+)\/(?: \(\S+\))?$/;

export interface TerminalOptions {
  readonly json: boolean;
  readonly regions: readonly string[];
  /** Of the copies, in the order of `regions`. */
  readonly ports: readonly number[];
}

export class Terminal {
  readonly out: TextSink;
  readonly paint: Paint;
  readonly #context: CliContext;
  readonly #labelWidth: number;
  readonly #lines: SharedLines;
  /** By region, the port of each copy that has not yet printed Deno's "Listening on" line. */
  readonly #startingPorts: Map<string, number | undefined>;
  #requestsThisSecond = 0;

  constructor(context: CliContext, { json, regions, ports }: TerminalOptions) {
    this.#context = context;
    this.out = json ? context.stderr : context.stdout;
    this.paint = json ? context.errorPaint : context.paint;
    this.#labelWidth = Math.max("console".length, ...regions.map(({ length }) => length));
    this.#startingPorts = new Map(regions.map((region, i) => [region, ports[i]]));
    this.#lines = new SharedLines(regions.length, (label, line) => this.#printLine(label, line));
  }

  labelled(label: string, text: string): string {
    return `${label.padEnd(this.#labelWidth)}  ${text}`;
  }

  note(text: string): void {
    this.flush();
    this.#context.stderr.write(`${this.#context.errorPaint.warning(`kvorum: ${text}`)}\n`);
  }

  applicationLine(region: string, stream: OutputLine["stream"], text: string): void {
    const port = LISTENING_LINE.exec(text.replace(ESCAPE_SEQUENCE, ""))?.[1];
    if (port !== undefined && Number(port) === this.#startingPorts.get(region)) {
      // The list of addresses says the same. After a restart by a file watcher, the line is printed.
      this.#startingPorts.delete(region);
    } else {
      this.#lines.add(region, { stream, text });
    }
  }

  /** Prints the lines of the application that still wait for other copies. */
  flush(): void {
    this.#lines.flush();
  }

  request(request: ProfiledRequest): void {
    if (request.kind === "background" && request.findings.length === 0) {
      return;
    }
    if (this.#requestsThisSecond++ === 0) {
      setTimeout(() => this.#endSecond(), 1_000).unref();
    }
    if (this.#requestsThisSecond <= REQUEST_LINES_PER_SECOND_MAX) {
      this.flush();
      this.out.write(this.labelled(request.region, formatRequest(request, this.paint)));
    }
  }

  #printLine(label: string, { stream, text: line }: OutputLine): void {
    const sink = stream === "stdout" ? this.out : this.#context.stderr;
    // Only colours pass: a watcher that clears the screen would erase the other copies' output.
    const text = line.replace(ESCAPE_SEQUENCE, (sequence) => (sink.isTty && sequence.endsWith("m") ? sequence : ""));
    sink.write("\n", { before: this.labelled(label, `| ${text}`) });
  }

  #endSecond(): void {
    const omitted = this.#requestsThisSecond - REQUEST_LINES_PER_SECOND_MAX;
    this.#requestsThisSecond = 0;
    if (omitted > 0) {
      this.out.write(`${this.paint.faint(`… and ${counted(omitted, "more request")}`)}\n`);
    }
  }
}
