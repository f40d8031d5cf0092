// The cluster version: the lowest protocol version among the members. Every replica applies every command, so a leader proposes
// a command only when all members understand it.
import type { DatacenterId } from "@kvorum/base";
import { type Configuration, membersOf } from "@kvorum/raft";
import type { ReplicaObserver } from "../observer.ts";

/** Raise it with every change to peer messages or to the result of applying a command. */
export const PROTOCOL_VERSION = 3;
/** The version of releases that do not negotiate. */
export const PROTOCOL_VERSION_MIN = 1;

/** The version last negotiated with a datacenter; undefined if it has not been reached since this process started. */
export type FindPeerVersion = (datacenter: DatacenterId) => number | undefined;

export class ClusterVersion {
  readonly #findVersion: FindPeerVersion;
  readonly #observer: Pick<ReplicaObserver, "event">;
  #current = PROTOCOL_VERSION_MIN;

  constructor(findVersion: FindPeerVersion, observer: Pick<ReplicaObserver, "event">) {
    this.#findVersion = findVersion;
    this.#observer = observer;
  }

  get current(): number {
    return this.#current;
  }

  /**
   * For voters, whose heartbeats connect them to every member.
   * @param loggedVersion that of the log's last commands, which every member had reached; it stands for those not reached since
   */
  update(configuration: Configuration, loggedVersion: number): void {
    const members = membersOf(configuration);
    const version = Math.min(PROTOCOL_VERSION, ...members.map((member) => this.#findVersion(member) ?? loggedVersion));
    if (version !== this.#current) {
      this.#current = version;
      this.#observer.event("cluster_version", { version });
    }
  }
}
