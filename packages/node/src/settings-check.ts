// Compares what a node's settings say about its cluster with what the log says. The log decides, so a difference is harmless to the
// cluster. It is reported because the operator may have edited a file in order to change the cluster.
import type { DatacenterId } from "@kvorum/base";
import type { SettingsDifference } from "@kvorum/protocol";
import type { Member } from "@kvorum/raft";
import type { ReplicaStatus } from "@kvorum/replica";
import type { Logger } from "pino";
import type { NodeConfig } from "./config.ts";

/** A node compares its settings with the log this long after its start, by when it has heard of the changes that it missed. */
const SETTINGS_CHECK_DELAY_MS = 2_000;

import { isCatchingUp } from "./readiness.ts";

interface Settings {
  readonly members: readonly Member[];
  readonly voters: readonly DatacenterId[];
}

interface SettingsCheckOptions {
  readonly config: Pick<NodeConfig, "peers" | "configuration">;
  readonly replica: { readonly status: ReplicaStatus };
  readonly logger: Pick<Logger, "warn">;
}

/** Checks once per process, so that a later failover or member change, which an operator has commanded, causes no warning. */
export class SettingsCheck implements Disposable {
  readonly #options: SettingsCheckOptions;
  readonly #timer = setInterval(() => this.#checkIfCaughtUp(), SETTINGS_CHECK_DELAY_MS).unref();
  #foundAtStart: ReadonlySet<string> | null = null;

  constructor(options: SettingsCheckOptions) {
    this.#options = options;
  }

  /** The differences that the node has started with, and that remain. */
  differencesFrom(status: ReplicaStatus): readonly SettingsDifference[] {
    const { peers, configuration } = this.#options.config;
    const current = isCatchingUp(status)
      ? []
      : findDifferences({ members: peers, voters: configuration.voters }, status);
    return current.filter(({ found }) => this.#foundAtStart?.has(found) ?? true);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }

  #checkIfCaughtUp(): void {
    const { status } = this.#options.replica;
    if (status.members.length === 0 || isCatchingUp(status)) {
      return;
    }
    clearInterval(this.#timer);
    const differences = this.differencesFrom(status);
    this.#foundAtStart = new Set(differences.map(({ found }) => found));
    const omitted = status.unknownMembers.map((name) => ({
      found: `its settings lack the member ${name}`,
      command: `kvorum datacenter remove ${name}`,
    }));
    for (const { found, command } of [...omitted, ...differences]) {
      const remedy = `correct the settings or, to make that change, run: ${command}`;
      this.#options.logger.warn({ found, remedy }, "settings_ignored");
    }
  }
}

/** Members that the settings lack are reported as `unknownMembers`. Empty until the log has the members. */
export function findDifferences(
  settings: Settings,
  { members, configuration, primaryRegion }: Pick<ReplicaStatus, "members" | "configuration" | "primaryRegion">,
): readonly SettingsDifference[] {
  if (members.length === 0) {
    return [];
  }
  const regions = new Map(members.map(({ datacenter, region }) => [datacenter, region]));
  const wantedRegion = settings.voters.map((voter) => regions.get(voter)).find((region) => region !== undefined);
  const isMoved = wantedRegion !== undefined && wantedRegion !== primaryRegion;
  const differences: SettingsDifference[] = [];
  if (isMoved) {
    const found = `its settings make ${wantedRegion} the primary region, but the log says ${primaryRegion}`;
    differences.push({ found, command: `kvorum failover --to ${wantedRegion}` });
  }
  for (const { datacenter, region } of settings.members) {
    const isWanted = settings.voters.includes(datacenter);
    const add = `kvorum datacenter add ${datacenter}${isWanted && region === primaryRegion ? " --voter" : ""}`;
    const addAgain = `kvorum datacenter remove ${datacenter} --force, and then ${add}`;
    const logged = regions.get(datacenter);
    if (logged === undefined) {
      differences.push({ found: `its settings list ${datacenter}, which is not a member`, command: add });
    } else if (logged !== region) {
      const found = `its settings place ${datacenter} in ${region}, but the log says ${logged}`;
      differences.push({ found, command: addAgain });
    } else if (!isMoved && isWanted !== configuration.voters.includes(datacenter)) {
      const found = `its settings make ${datacenter} a ${isWanted ? "voter, but it is a learner" : "learner, but it is a voter"}`;
      const demote = region === primaryRegion ? addAgain : `kvorum failover --to ${primaryRegion}`;
      differences.push({ found, command: isWanted ? add : demote });
    }
  }
  return differences;
}
