// Audit settings, from the options of openKv() or else the environment, so that an application needs no code change.
import { AUDIT_CLIENT_NAME_LENGTH_MAX } from "@kvorum/kv";
import type { KvAudit } from "./session-audit.ts";

const SWITCH = "KVORUM_AUDIT";
const NAME = "KVORUM_AUDIT_NAME";

export interface AuditOptions {
  /**
   * Sends the call site and what this client has observed with each eventual read, so that `kvorum audit report` can
   * identify it. Costs a stack trace and about 100 bytes per read. Default: true if KVORUM_AUDIT=1.
   */
  readonly audit?: boolean | undefined;
  /** This client's name in the report, at most 64 characters. Default: KVORUM_AUDIT_NAME, or none. */
  readonly auditName?: string | undefined;
}

/** Returns undefined if the audit is off. @throws TypeError — the name is too long */
export function auditFrom(
  { audit, auditName }: AuditOptions,
  environment: Readonly<Record<string, string | undefined>>,
): KvAudit | undefined {
  const clientName = auditName ?? environment[NAME] ?? "";
  if (clientName.length > AUDIT_CLIENT_NAME_LENGTH_MAX) {
    throw new TypeError(
      `auditName has at most ${AUDIT_CLIENT_NAME_LENGTH_MAX} characters: received ${clientName.length}`,
    );
  }
  return (audit ?? environment[SWITCH] === "1") ? { clientName } : undefined;
}
