// Streams list entries as text lines or as one JSON document.

import { counted } from "@kvorum/base";
import type { KvEntry, KvProvenance } from "@kvorum/sdk";
import { encodeJsonValue } from "@kvorum/sdk/typed-json";
import { formatKey, formatValueInLine } from "@kvorum/sdk/value-text";
import type { Paint } from "../output/paint.ts";
import { formatProvenance, provenanceToJson } from "./client.ts";
import type { OpenDocument } from "./run-command.ts";

/** What is known when the last entry has been read. */
export interface ListEnd {
  readonly count: number;
  /** "": there is nothing after it. */
  readonly cursor: string;
  /** Null: there were no entries. */
  readonly provenance: KvProvenance | null;
  readonly bookmark: string;
}

export interface EntryPrinter extends OpenDocument {
  entry(entry: KvEntry<unknown>): string;
  end(end: ListEnd): string;
}

export class EntryLines implements EntryPrinter {
  readonly missing = null;
  readonly #paint: Paint;

  constructor(paint: Paint) {
    this.#paint = paint;
  }

  entry({ key, value, versionstamp }: KvEntry<unknown>): string {
    return `${formatKey(key)}  ${formatValueInLine(value)}  ${this.#paint.faint(versionstamp)}\n`;
  }

  end({ count, cursor, provenance }: ListEnd): string {
    const entries = counted(count, "entry", "entries");
    const more = cursor === "" ? "" : `More entries may exist: raise --limit, or continue with --cursor ${cursor}\n`;
    return `${this.#paint.faint(provenance === null ? entries : `${entries} · ${formatProvenance(provenance)}`)}\n${more}`;
  }
}

const BEGIN = '{"entries":[';

export class JsonEntries implements EntryPrinter {
  missing: string | null = null;

  entry({ key, value, versionstamp }: KvEntry<unknown>): string {
    const begin = this.missing === null ? BEGIN : ",";
    this.missing = "]";
    return `${begin}${JSON.stringify({ key: encodeJsonValue(key), value: encodeJsonValue(value), versionstamp })}`;
  }

  end({ cursor, provenance, bookmark }: ListEnd): string {
    const begin = this.missing === null ? BEGIN : "";
    return `${begin}],${JSON.stringify({ cursor, provenance: provenanceToJson(provenance), bookmark }).slice(1)}\n`;
  }
}
