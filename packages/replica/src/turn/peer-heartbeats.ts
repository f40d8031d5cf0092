// Sends and receives a voter's heartbeat to every member: digest, epoch announcement and disk state in one message.
//
// It has no timer. Raft wakes a voter several times a second, and the heartbeat shares a frame with what Raft sends then.
import type { DatacenterId, InstantMs } from "@kvorum/base";
import { votersOf } from "@kvorum/raft";
import type { Activity } from "../cluster/activity.ts";
import type { ClusterNews } from "../cluster/cluster-news.ts";
import type { ClusterVersion } from "../cluster/cluster-version.ts";
import type { Standing } from "../cluster/standing.ts";
import type { DeskView, EpochDesk } from "../failover/epoch-desk.ts";
import { DISK_FULL_REPEAT_MS, PEER_HEARTBEAT_IDLE_INTERVAL_MS, PEER_HEARTBEAT_INTERVAL_MS } from "../limits.ts";
import type { DiskRoom } from "../ports/disk-room.ts";
import type { PeerHeartbeat, PeerTransport } from "../ports/peer-transport.ts";
import type { LearnerRole } from "../roles/learner-role.ts";
import type { Roles } from "../roles/roles.ts";
import type { VoterRole } from "../roles/voter-role.ts";
import type { DivergenceAlarm } from "../shipping/divergence-alarm.ts";
import type { Shipping } from "../shipping/shipping.ts";
import type { DiskDesk } from "./disk-desk.ts";

interface PeerHeartbeatsOptions {
  readonly self: DatacenterId;
  readonly standing: Pick<Standing, "members" | "lineage" | "configuration">;
  readonly news: Pick<ClusterNews, "mayAnnounce" | "heard">;
  readonly alarm: Pick<DivergenceAlarm, "newest" | "stated">;
  readonly epochs: Pick<EpochDesk, "receive">;
  readonly disk: Pick<DiskDesk, "heardFull">;
  readonly roles: Pick<Roles, "role">;
  readonly shipping: Pick<Shipping, "isIdle">;
  readonly activity: Activity;
  readonly clusterVersion: Pick<ClusterVersion, "update">;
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

  receive(from: DatacenterId, { digest, announcement, isDiskFull }: PeerHeartbeat, view: DeskView): void {
    const { epochs, news, alarm, disk, roles } = this.#options;
    if (announcement !== null) {
      epochs.receive(from, { kind: "epoch_notice", ...announcement }, view);
    }
    if (digest !== null) {
      news.heard(from, digest.epoch, view.now);
      if (digest.epoch === roles.role.epoch) {
        alarm.stated(from, digest.statement, view.now);
      }
    }
    if (isDiskFull) {
      disk.heardFull(from, view.now);
    }
  }

  /** Selects the idle or the full heartbeat rate, for the role's own heartbeats too, and sends what is due. */
  tick(role: VoterRole | LearnerRole, now: InstantMs): void {
    const { activity, shipping, clusterVersion } = this.#options;
    activity.observeLog(role.lastIndex, now);
    const isIdle = activity.isIdle(now) && shipping.isIdle;
    role.setIdle(isIdle);
    if (role.kind === "voter") {
      clusterVersion.update(role.status.configuration);
      this.#sendDue(role, isIdle, now);
    }
  }

  /** A new leader and a full disk do not wait for the interval. */
  #sendDue(role: VoterRole, isIdle: boolean, now: InstantMs): void {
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
