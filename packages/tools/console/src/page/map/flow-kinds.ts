// The kinds of messages that the map tells apart, in the order of its legend.
import type { FlowKind } from "../../protocol/update.ts";

export interface FlowStyle {
  readonly name: string;
  readonly hint: string;
  readonly kinds: readonly FlowKind[];
  /** Its colour's custom property in map.css. */
  readonly color: string;
}

const HEARTBEATS: FlowStyle = {
  name: "heartbeats",
  hint: "periodic liveness messages",
  kinds: ["heartbeat", "other"],
  color: "--flow-heartbeat",
};

export const FLOW_STYLES: readonly FlowStyle[] = [
  { name: "clients", hint: "requests and responses", kinds: ["request", "answer"], color: "--flow-client" },
  { name: "Raft", hint: "log entries sent to the voters", kinds: ["append"], color: "--flow-append" },
  { name: "replication", hint: "committed writes shipped to other regions", kinds: ["ship"], color: "--flow-ship" },
  HEARTBEATS,
];

/** Heartbeats are constant and uninformative. */
export const HIDDEN_AT_FIRST: ReadonlySet<FlowStyle> = new Set([HEARTBEATS]);

export function hiddenKinds(hidden: ReadonlySet<FlowStyle>): ReadonlySet<FlowKind> {
  return new Set([...hidden].flatMap(({ kinds }) => kinds));
}
