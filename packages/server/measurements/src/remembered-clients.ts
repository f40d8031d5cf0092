// Per-node audit state for clients that send no context (KV Connect): this node's responses, and stale reads that other
// nodes' responses may prove to be violations.
import type { RememberedClient } from "@kvorum/kv";
import type { AuditOpenRead, AuditResponse, NodeAudit } from "@kvorum/protocol";
import type { AuditedGroup, GuaranteeViolations } from "./audited-group.ts";
import { DeliveredResponses, findViolations } from "./delivered-responses.ts";
import { AUDIT_OPEN_VERSIONS_MAX } from "./limits.ts";
import type { ReadVerdict } from "./read-verdict.ts";

export class RememberedClients {
  readonly #told = new DeliveredResponses();
  readonly #openReads: AuditOpenRead[] = [];
  /** The number of versions that the open reads missed. */
  #openVersions = 0;
  #readsUncompared = 0;

  /** Records a delivered response. Precondition: `told.atMs` never decreases. */
  told(told: AuditResponse): void {
    this.#told.add(told);
  }

  /**
   * The guarantees that a stale read violated, as far as this node knows. The read stays open if other nodes may know
   * more.
   */
  verify(verdict: ReadVerdict, { name, askedAtMs }: RememberedClient, group: AuditedGroup): GuaranteeViolations {
    // A watch update has no request, so it is checked against what the client knew at delivery.
    const knownUntilMs = verdict.kind === "watch" ? verdict.readAtMs : askedAtMs;
    const found = findViolations({ client: name, knownUntilMs, missed: verdict.missedVersions }, [this.#told]);
    if (found.readYourWrites === null || found.monotonicReads === null) {
      this.#keepOpen({
        ...group.staleRead(verdict),
        group: group.index,
        client: name,
        knownUntilMs,
        missed: verdict.missedVersions.map((version) => group.missedVersion(version)),
        readYourWrites: found.readYourWrites !== null,
        monotonicReads: found.monotonicReads !== null,
      });
    }
    return found;
  }

  get notes(): Pick<NodeAudit, "told" | "openReads" | "readsUncompared"> {
    return { told: this.#told.told, openReads: this.#openReads, readsUncompared: this.#readsUncompared };
  }

  #keepOpen(read: AuditOpenRead): void {
    if (this.#openVersions + read.missed.length > AUDIT_OPEN_VERSIONS_MAX) {
      this.#readsUncompared += 1;
    } else {
      this.#openVersions += read.missed.length;
      this.#openReads.push(read);
    }
  }
}
