// Verdicts on eventual reads, per client region and key prefix: where an application sees stale data, how often, and
// how stale.
import type { Region } from "@kvorum/base";
import { KEY_PREFIX_OTHER } from "@kvorum/keyspace";
import type { StaleReadCounts } from "@kvorum/protocol";
import { DurationHistogram } from "./duration-histogram.ts";
import { KEY_PREFIXES_MAX } from "./limits.ts";
import type { ReadVerdict } from "./read-verdict.ts";

interface Group {
  reads: number;
  stale: number;
  versionsMissedMax: number;
  /** Covers only stale reads. Null until the first one, since most groups never have any. */
  staleness: DurationHistogram | null;
}

type Verdict = Pick<ReadVerdict, "clientRegion" | "keyPrefix" | "stalenessMs" | "versionsMissed">;

export class StaleReads {
  readonly #byRegion = new Map<Region, Map<string, Group>>();

  add({ clientRegion, keyPrefix, stalenessMs, versionsMissed }: Verdict): void {
    const group = this.#groupOf(clientRegion, keyPrefix);
    group.reads += 1;
    if (versionsMissed > 0 || stalenessMs > 0) {
      group.stale += 1;
      group.versionsMissedMax = Math.max(group.versionsMissedMax, versionsMissed);
      group.staleness ??= new DurationHistogram();
      group.staleness.record(stalenessMs);
    }
  }

  counts(): readonly StaleReadCounts[] {
    return [...this.#byRegion].flatMap(([clientRegion, groups]) =>
      [...groups].map(([keyPrefix, { staleness, ...counts }]) => ({
        clientRegion,
        keyPrefix,
        ...counts,
        staleness: staleness?.encoded() ?? "",
      })),
    );
  }

  #groupOf(region: Region, keyPrefix: string): Group {
    const groups = this.#byRegion.getOrInsertComputed(region, () => new Map());
    const prefix = groups.has(keyPrefix) || groups.size < KEY_PREFIXES_MAX ? keyPrefix : KEY_PREFIX_OTHER;
    return groups.getOrInsertComputed(prefix, () => ({ reads: 0, stale: 0, versionsMissedMax: 0, staleness: null }));
  }
}
