// Checks that state digests are equal at equal indexes, which detects replicas that applied the same entries
// differently.
import type { DatacenterId } from "@kvorum/base";
import type { OnViolation } from "../trace/violation.ts";

interface ReportedDigest {
  readonly digest: string;
  readonly by: DatacenterId;
}

export class DigestChecker {
  readonly #onViolation: OnViolation;
  readonly #statedAt = new Map<string, ReportedDigest>();

  constructor(onViolation: OnViolation) {
    this.#onViolation = onViolation;
  }

  stated(by: DatacenterId, position: { readonly epoch: number; readonly index: number }, digest: string): void {
    const place = `index ${position.index} of epoch ${position.epoch}`;
    const known = this.#statedAt.get(place);
    if (known === undefined) {
      this.#statedAt.set(place, { digest, by });
    } else if (known.digest !== digest) {
      const message = `at ${place} the state of ${known.by} has digest ${known.digest}, that of ${by} ${digest}`;
      this.#onViolation({ judge: "equal-digests", message });
    }
  }
}
