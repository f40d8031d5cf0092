// Failures in one sentence each. The cluster's own message lists every attempt, and goes behind a click.
import type { Connection, Failure } from "../../protocol/update.ts";

export const CONNECTION_TEXTS: Readonly<Record<Exclude<Connection, "connected">, string>> = {
  lost: "The connection to the console is lost. Resume it if it is suspended. Otherwise start it again, as with npx kvorum up or npx kvorum console, and open its new URL.",
  refused:
    "The token in this URL is not valid. Open the URL that kvorum printed, or run npx kvorum console for a new one.",
};

const SENTENCES: Readonly<Record<string, string>> = {
  outcome_unknown: "No answer came, so the write may have been saved. A strong read tells.",
  deadline_exceeded: "No datacenter could serve it in time.",
  unreachable: "No datacenter answered.",
  no_leader: "The cluster has no leader.",
  bookmark_lost:
    "A forced failover discarded a write that this session had seen. The client has started a new session: read again.",
  region_fenced: "The primary region refused it, because it is cut off from the other regions.",
};

export interface FailureText {
  readonly sentence: string;
  readonly details: string | null;
}

export function failureText({ code, message }: Failure): FailureText {
  const sentence = SENTENCES[code];
  return sentence === undefined ? { sentence: message, details: null } : { sentence, details: message };
}
