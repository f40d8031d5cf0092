// A shell's backend: a cluster, with one client per region used, or an embedded store.
import { KvorumError } from "@kvorum/base";
import { openFolderStore, openMemoryStore } from "@kvorum/embedded";
import type { ClusterRecord } from "@kvorum/launchers";
import type { Submitter } from "@kvorum/sdk";
import type { SharedClient } from "../../frame/cli-context.ts";
import { connect } from "../../frame/client.ts";

export class ShellClient implements SharedClient, Disposable {
  readonly #open: (region: string | undefined) => Promise<Submitter>;
  readonly #submitters = new Map<string | undefined, Submitter>();
  /** For completion. */
  readonly regions: readonly string[];
  readonly record: ClusterRecord | null;
  bookmark: string | undefined;

  private constructor(open: (region: string | undefined) => Promise<Submitter>, record: ClusterRecord | null) {
    this.#open = open;
    this.record = record;
    this.regions = record?.topology.regions.map(({ region }) => region) ?? [];
  }

  static ofCluster(record: ClusterRecord, timeout: number): ShellClient {
    return new ShellClient(
      (region) => connect(record, { timeout, ...(region === undefined ? {} : { region }) }),
      record,
    );
  }

  /** @param path a directory, or `:memory:` */
  static embedded(path: string, timeoutMs: number): ShellClient {
    return new ShellClient((region) => {
      if (region !== undefined) {
        throw new KvorumError("invalid_argument", "an embedded store has no regions: .region is for clusters");
      }
      return path === ":memory:" ? openMemoryStore() : openFolderStore(path, timeoutMs);
    }, null);
  }

  /** Opened at the first use, open until the shell ends. */
  async submitterIn(region: string | undefined): Promise<Submitter> {
    const submitter = this.#submitters.get(region) ?? (await this.#open(region));
    this.#submitters.set(region, submitter);
    return submitter;
  }

  saw(bookmark: string): void {
    this.bookmark = bookmark;
  }

  [Symbol.dispose](): void {
    for (const submitter of this.#submitters.values()) {
      submitter.close();
    }
    this.#submitters.clear();
  }
}
