// What a replica does about another history (history-gate.ts). It refuses the clients of that history. If its own cluster is provisional
// and has met an existing one, it joins that history unless it has writes; with writes it stops permanently, and keeps them for a backup.
// The replica also refuses all operations while its own history continues without it.

import { createLogIndex, type DatacenterId, type InstantMs } from "@kvorum/base";
import { isSameHistory } from "@kvorum/kv";
import type { Applier } from "../apply/applier.ts";
import type { Membership } from "../cluster/membership.ts";
import { describeRemoval, type Removal } from "../history/history.ts";
import type { HistoryGate } from "../history/history-gate.ts";
import { highestEpochOf } from "../log/lineage.ts";
import type { ReplicaObserver } from "../observer.ts";
import type { LogStore } from "../ports/log-store.ts";
import type { PeerTransport } from "../ports/peer-transport.ts";
import type { Request } from "../requests/request.ts";
import type { Router } from "../requests/router.ts";
import type { Roles } from "../roles/roles.ts";
import type { DivergenceAlarm } from "./divergence-alarm.ts";

export interface HistoryConflictOptions {
  readonly self: DatacenterId;
  readonly histories?: HistoryGate | undefined;
  readonly membership: Pick<Membership, "peers">;
  readonly log: LogStore;
  readonly applier: Applier;
  readonly roles: Pick<Roles, "role" | "want">;
  readonly alarm: Pick<DivergenceAlarm, "raise">;
  readonly transport: Pick<PeerTransport, "send">;
  readonly router: Pick<Router, "failParked">;
  readonly observer: Pick<ReplicaObserver, "event">;
}

export class HistoryConflict {
  readonly #options: HistoryConflictOptions;
  #reportedRemoval: Removal | null = null;

  constructor(options: HistoryConflictOptions) {
    this.#options = options;
  }

  /** Precondition: no role change holds the log and the state. @returns whether the replica must stop serving now */
  resolve(now: InstantMs): boolean {
    const { histories, roles, alarm, applier } = this.#options;
    this.#reportRemoval();
    const existing = histories?.stoppedBy ?? null;
    if (histories === undefined || existing === null) {
      return false;
    }
    if (!this.#hasData()) {
      if (roles.want({ kind: "abandon", existing })) {
        this.#notifyAll();
      }
      return false;
    }
    this.#applyWholeLog();
    histories.learn(applier, now);
    alarm.raise({
      index: createLogIndex(0),
      own: histories.id ?? "",
      others: existing.id,
      datacenter: existing.datacenter,
    });
    this.#notifyAll();
    return true;
  }

  /** Fails the request unless this replica is a member of the history that its client has used. @returns whether it did */
  refuse(request: Request, usedHistory: string | undefined): boolean {
    const { self, histories } = this.#options;
    if (histories?.removal) {
      const code = request.fromPeer ? "not_leader" : "shutting_down";
      request.fail(code, `operation refused: ${self} ${describeRemoval(histories.removal)}`);
      return true;
    }
    const own = histories?.id ?? null;
    if (usedHistory === undefined || (own !== null && isSameHistory(own, usedHistory))) {
      return false;
    }
    if (own === null) {
      request.fail("no_leader", `operation refused: ${self} is empty, and has not joined history ${usedHistory} yet`);
    } else {
      const found = `this client has used history ${usedHistory}, and ${self} has history ${own}`;
      request.fail(
        "replica_diverged",
        `operation refused: ${found}; if the cluster was restored or created again, open a new client`,
      );
    }
    return true;
  }

  /** Tells a node of the same cluster that it has stopped. Any message does, since each carries its sender's history. */
  notify(peer: DatacenterId): void {
    const { self, histories, transport } = this.#options;
    if (peer !== self && histories?.stoppedBy) {
      transport.send(peer, { kind: "ping", pingId: 0 });
    }
  }

  /** Also ends the long polls, so that their clients retry at a member. */
  #reportRemoval(): void {
    const { self, histories, router, observer } = this.#options;
    const removal = histories?.removal ?? null;
    if (removal !== null && removal !== this.#reportedRemoval) {
      observer.event("not_a_member", { reportedBy: removal.datacenter, epoch: removal.epoch, index: removal.index });
      router.failParked("shutting_down", `${self} ${describeRemoval(removal)}`);
    }
    this.#reportedRemoval = removal;
  }

  #notifyAll(): void {
    for (const { datacenter } of this.#options.membership.peers) {
      this.notify(datacenter);
    }
  }

  /** Leader time is 0 until the first write. An epoch or a promise is an operator's work, and is kept too. */
  #hasData(): boolean {
    const { log, roles } = this.#options;
    const last = roles.role.kind === "voter" ? roles.role : (log.entryAt(log.lastIndex) ?? log.base);
    return last.leaderTimeMs > 0 || highestEpochOf(log.lineage) > 0;
  }

  /** No leader will tell this replica which entries were committed, and a backup must contain every acknowledged write. */
  #applyWholeLog(): void {
    const { log, applier } = this.#options;
    const whole = { dueIndex: log.lastIndex, entries: log.slice.bind(log) };
    while (applier.behind(whole)) {
      applier.applyNext(whole, { recordsUndo: false });
    }
  }
}
