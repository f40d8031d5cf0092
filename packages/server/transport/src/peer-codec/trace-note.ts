// Trace context between datacenters: the span that a forwarded operation or log entry belongs to.
// Bytes: u8 kind (5 for a request, 6 for an entry) · varint id · string traceparent.
//
// Notes use separate frames on the forward lane, ahead of their messages. An older release drops only those frames.
// Within a process a note is attached to a ping, since transports carry only peer messages.
import type { ByteReader, ByteWriter } from "@kvorum/base";
import type { MessagePart, PeerMessage } from "@kvorum/replica";

export interface TraceNote {
  readonly about: "request" | "entry";
  /** The request's id, or the entry's index. */
  readonly id: number;
  readonly traceparent: string;
}

type NoteMessage = Extract<PeerMessage, { readonly kind: "ping" }> & { readonly note: TraceNote };

export const NOTE_KINDS = { request: 5, entry: 6 } as const;

export function messageOfNote(note: TraceNote): NoteMessage {
  return { kind: "ping", pingId: 0, note };
}

export function isNote(message: PeerMessage | MessagePart): message is NoteMessage {
  return message.kind === "ping" && "note" in message;
}

export function writeNote(writer: ByteWriter, { about, id, traceparent }: TraceNote): void {
  writer.uint8(NOTE_KINDS[about]);
  writer.varint(id);
  writer.string(traceparent);
}

/** Reads the fields after the kind and id. */
export function readNote(reader: ByteReader, about: TraceNote["about"], id: number): NoteMessage {
  return messageOfNote({ about, id, traceparent: reader.string() });
}
