// A voter's heartbeat to every member: digest, epoch announcement and disk state in one message.
//
// It has no timer. Raft wakes a voter several times a second, and the heartbeat shares a frame with what Raft sends then.
import type { DatacenterId, InstantMs } from "@kvorum/base";
import { votersOf } from "@kvorum/raft";
import { DISK_FULL_REPEAT_MS, PEER_HEARTBEAT_IDLE_INTERVAL_MS, PEER_HEARTBEAT_INTERVAL_MS } from "../limits.ts";
import type { DiskRoom } from "../ports/disk-room.ts";
import type { DigestStatement, PeerHeartbeat, PeerTransport } from "../ports/peer-transport.ts";
import type { VoterRole } from "../roles/voter-role.ts";
import type { ClusterNews } from "./cluster-news.ts";
import type { Standing } from "./standing.ts";

interface PeerHeartbeatsOptions {
  readonly self: DatacenterId;
  readonly standing: Pick<Standing, "members" | "lineage" | "configuration">;
  readonly news: Pick<ClusterNews, "mayAnnounce">;
  readonly alarm: { readonly newest: DigestStatement | null };
  readonly room: Pick<DiskRoom, "isFull">;
  readonly transport: Pick<PeerTransport, "send">;
}

export class PeerHeartbeats {
  readonly #options: PeerHeartbeatsOptions;
  #sentToAllAtMs = Number.NEGATIVE_INFINITY;
  #reportedFullAtMs = Number.NEGATIVE_INFINITY;
  #wasAnnouncing = false;

  constructor(options: PeerHeartbeatsOptions) {
    this.#options = options;
  }

  /** A new leader and a full disk do not wait for the interval. */
  tick(role: VoterRole, isIdle: boolean, now: InstantMs): void {
    const { standing, news, room } = this.#options;
    const isAnnouncing = role.isLeader && news.mayAnnounce(now);
    const intervalMs = isIdle ? PEER_HEARTBEAT_IDLE_INTERVAL_MS : PEER_HEARTBEAT_INTERVAL_MS;
    if (now >= this.#sentToAllAtMs + intervalMs || (isAnnouncing && !this.#wasAnnouncing)) {
      this.#sentToAllAtMs = now;
      const members = standing.members.map(({ datacenter }) => datacenter);
      this.#send(members, role, isAnnouncing);
    } else if (room.isFull && now >= this.#reportedFullAtMs + DISK_FULL_REPEAT_MS) {
      this.#reportedFullAtMs = now;
      this.#send(votersOf(role.status.configuration), role, isAnnouncing);
    }
    this.#wasAnnouncing = isAnnouncing;
  }

  #send(peers: readonly DatacenterId[], { epoch }: VoterRole, isAnnouncing: boolean): void {
    const { self, standing, alarm, room, transport } = this.#options;
    const heartbeat: PeerHeartbeat = {
      kind: "heartbeat",
      digest: alarm.newest === null ? null : { epoch, statement: alarm.newest },
      announcement: isAnnouncing ? { lineage: standing.lineage, voters: standing.configuration.voters } : null,
      isDiskFull: room.isFull,
    };
    for (const peer of peers) {
      if (peer !== self) {
        transport.send(peer, heartbeat);
      }
    }
  }
}
