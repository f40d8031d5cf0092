// What datacenters that trace tell each other: which span a forwarded operation or an entry of the log belongs to.
// Bytes: u8 kind (5 of a request, 6 of an entry) · varint id · string traceparent.
//
// Notes travel on the forward lane in frames of their own, ahead of the messages that leave with them. A release that does not know
// them drops those frames and loses nothing else. Inside a process a note rides on a ping, since transports carry peer messages only.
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

/** What follows kind and id. */
export function readNote(reader: ByteReader, about: TraceNote["about"], id: number): NoteMessage {
  return messageOfNote({ about, id, traceparent: reader.string() });
}
