// The observer that annotates eventual reads and watches for an audit: the call site, the client's acknowledged writes, and the
// newest state that the session has read (docs/guides/audit.md).
import {
  AUDIT_CALL_SITE_LENGTH_MAX,
  type AuditMetadata,
  type Bookmark,
  type Operation,
  type Outcome,
  seenAfter,
} from "@kvorum/kv";
import type { Submitter } from "../submitter.ts";
import type { KvCall, KvObserver, SendOperation } from "./observer.ts";

/** A client's audit settings. */
export interface KvAudit {
  /** The client's name in the report, at most 64 characters. If "", only call sites and the client id identify it. */
  readonly clientName: string;
  /** Whether each read reports its call site, which costs a stack trace. Default: true. */
  readonly callSites?: boolean | undefined;
}

export interface SessionAuditOptions extends KvAudit {
  readonly submitter: Submitter;
  /** What the session has read already; null: nothing. */
  readonly seen: Bookmark | null;
}

export class SessionAudit implements KvObserver {
  readonly #options: SessionAuditOptions;
  #seen: Bookmark | null;

  constructor(options: SessionAuditOptions) {
    this.#options = options;
    this.#seen = options.seen;
  }

  get needsFrames(): boolean {
    return this.#options.callSites ?? true;
  }

  async roundTrip(operation: Operation, call: KvCall, send: SendOperation): Promise<Outcome> {
    const isAudited =
      (operation.kind === "read" && operation.consistency.level === "eventual") ||
      (operation.kind === "watch" && operation.consistency.level !== "strong");
    const outcome = await send(isAudited ? { ...operation, audit: this.#annotation(call) } : operation);
    if (outcome.kind === "read") {
      this.#seen = seenAfter(this.#seen, outcome.provenance.versionstamp);
    } else if (outcome.kind === "queue") {
      for (const { versionstamp } of outcome.deliveries) {
        this.#seen = seenAfter(this.#seen, versionstamp);
      }
    }
    return outcome;
  }

  #annotation(call: KvCall): AuditMetadata {
    const { submitter, clientName } = this.#options;
    const { clientId, acknowledged = [] } = submitter;
    const callSite = (call.frames()[0] ?? "").slice(-AUDIT_CALL_SITE_LENGTH_MAX);
    return { clientId, clientName, callSite, acknowledged, seen: this.#seen };
  }
}
