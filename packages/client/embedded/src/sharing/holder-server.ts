// The holder of a store serves other threads and processes. It never waits for them: when it ends, they send their operations again.
//
// Its sockets and timers do not keep the process alive, but a flush for a client does, and busy clients always have one in flight. So
// it regularly pauses all clients until their work has ended. A program that has nothing else to do exits at that moment.
import { createServer, type Server, type Socket } from "node:net";
import { KvorumError } from "@kvorum/base";
import { realTime } from "@kvorum/runtime";
import { returnFilesToOwner } from "./file-owner.ts";
import {
  createAddress,
  findAddress,
  type HolderAddress,
  mayUseSockets,
  randomHex,
  removeAddress,
  restrictAddress,
  socketPathsOf,
  writeAddress,
} from "./holder-address.ts";
import { listenLocally } from "./listen-locally.ts";
import { ListenerLeases } from "./listener-leases.ts";
import { ServedClient, type ServedStore } from "./served-client.ts";
import type { Failure } from "./takeover.ts";

/** How often a holder checks that its address file is in place, in ms. */
const ADDRESS_CHECK_INTERVAL_MS = 1_000;
/** How often a holder pauses its clients, and looks for blocked ones, in ms. Busy clients delay its exit by about this much. */
const CLIENT_CHECK_INTERVAL_MS = 250;
/** A pause ends once this many polls in a row find the clients idle. By then the last timer of a read has fired too. */
const PAUSE_IDLE_POLLS = 3;
/** The interval of those polls, in ms. */
const PAUSE_POLL_INTERVAL_MS = 1;
/** A check or a poll that is this late, in ms, shows that the program has work of its own, so a pause would not let it exit. */
const PAUSE_LATE_MS = 100;

type Work = (store: ServedStore) => void;

export class HolderServer {
  readonly #directory: string;
  readonly #clients = new Set<ServedClient>();
  readonly #leases: ListenerLeases;
  #listening: { readonly servers: Server[]; readonly timer: NodeJS.Timeout; address: HolderAddress } | undefined;
  #isLockHeld = (): boolean => false;
  #store: ServedStore | undefined;
  /** What waits for the store to open, or for a pause to end. Undefined while clients are served. */
  #waiting: Work[] | undefined = [];
  #hasServed = false;
  #checkedAtMs = 0;
  #clientTimer: NodeJS.Timeout | undefined;

  constructor(directory: string) {
    this.#directory = directory;
    this.#leases = new ListenerLeases(directory, {
      // A renewal waits out a pause too, since its flush keeps the process alive.
      submit: (operation, _, onOutcome) =>
        this.#admit((store) => store.submitForClient(operation, () => true, onOutcome)),
    });
  }

  /**
   * Called as soon as this thread has the lock. Operations that arrive during recovery are then served even by a holder that closes
   * the store at once, so no client starves.
   */
  listen(isLockHeld: () => boolean): void {
    this.#isLockHeld = isLockHeld;
    if (this.#listening !== undefined) {
      return; // The store is reopened for a repair.
    }
    const address = createAddress(this.#directory);
    const servers: Server[] = [];
    const timer = realTime.setInterval(() => this.#publish(), ADDRESS_CHECK_INTERVAL_MS).unref();
    const listening = { servers, timer, address };
    this.#listening = listening;
    const onProblem = (error: unknown): void => {
      listening.address = { ...listening.address, problem: KvorumError.from(error).message.replaceAll("\0", "") };
      this.#publish();
    };
    try {
      if (!mayUseSockets()) {
        throw new Error("Deno needs --allow-all for it");
      }
      for (const path of socketPathsOf(address)) {
        const server = createServer((socket) => this.#accept(socket, () => listening.address));
        servers.push(server);
        // A listening server also reports a connection that it could not accept.
        server.on("error", (error) => server.listening || onProblem(error));
        listenLocally(server, path);
      }
    } catch (error) {
      onProblem(error);
    }
    this.#publish();
  }

  /** Precondition: the store has applied its log. Idempotent. */
  serve(store: ServedStore): void {
    if (this.#store === undefined) {
      this.#store = store;
      returnFilesToOwner(this.#directory);
      this.#leases.adoptRecorded();
      this.#resume();
    }
  }

  /** The store has stopped. Clients that connect later get the failure as the outcome of each operation. */
  fail(failure: Failure): void {
    for (const client of this.#clients) {
      client.fail(failure);
    }
  }

  /** Called before the lock is released. */
  withdraw(): void {
    try {
      if (this.#isLockHeld()) {
        removeAddress(this.#directory);
        returnFilesToOwner(this.#directory);
      }
    } catch {
      // The next holder replaces the file.
    }
  }

  /** Called after the lock is released, so that the clients find it free. */
  close(): void {
    realTime.clearInterval(this.#listening?.timer);
    for (const server of this.#listening?.servers ?? []) {
      server.close();
    }
    this.#listening = undefined;
    this.#leases.close();
    for (const client of this.#clients) {
      client.close();
    }
  }

  /** Also restores a file that a clean-up or a checkout has removed or replaced, and covers the files that were created meanwhile. */
  #publish(): void {
    const listening = this.#listening;
    try {
      const found = findAddress(this.#directory);
      if (listening !== undefined && this.#isLockHeld()) {
        if (typeof found === "object" && restrictAddress(this.#directory)) {
          listening.address = { ...listening.address, clientSecret: randomHex(), holderSecret: randomHex() };
        }
        if (JSON.stringify(found) !== JSON.stringify(listening.address)) {
          writeAddress(this.#directory, listening.address);
        }
      }
      returnFilesToOwner(this.#directory);
    } catch {
      // The disk is full. The store works without clients until the next check.
    }
  }

  #accept(socket: Socket, address: () => HolderAddress): void {
    const client: ServedClient = new ServedClient(socket, {
      address,
      leases: this.#leases,
      // The client may have come through files that have replaced the open ones.
      onHello: () => this.#store?.endIfLost(),
      admit: (work) => this.#admit(work),
      onClose: () => {
        this.#clients.delete(client);
        if (this.#clients.size === 0) {
          realTime.clearInterval(this.#clientTimer);
          this.#clientTimer = undefined;
        }
      },
    });
    this.#clients.add(client);
    if (this.#clientTimer === undefined) {
      this.#checkedAtMs = realTime.nowMs();
      this.#clientTimer = realTime.setInterval(() => this.#checkClients(), CLIENT_CHECK_INTERVAL_MS).unref();
    }
  }

  #admit(work: Work): void {
    if (this.#waiting !== undefined) {
      this.#waiting.push(work);
    } else if (this.#store !== undefined) {
      this.#hasServed = true;
      work(this.#store);
    }
  }

  #checkClients(): void {
    for (const client of this.#clients) {
      client.closeIfStalled();
    }
    const nowMs = realTime.nowMs();
    const isLate = nowMs - this.#checkedAtMs >= CLIENT_CHECK_INTERVAL_MS + PAUSE_LATE_MS;
    this.#checkedAtMs = nowMs;
    if (this.#hasServed && this.#waiting === undefined && !isLate) {
      this.#hasServed = false;
      this.#waiting = [];
      this.#resumeWhenIdle({ idlePolls: 0, polledAtMs: nowMs });
    }
  }

  /** `idlePolls`: how many in a row have found the clients idle. */
  #resumeWhenIdle({ idlePolls, polledAtMs }: { readonly idlePolls: number; readonly polledAtMs: number }): void {
    const nowMs = realTime.nowMs();
    const count = [...this.#clients].filter((client) => client.pollIsBusy(nowMs)).length > 0 ? 0 : idlePolls + 1;
    if (count >= PAUSE_IDLE_POLLS || nowMs - polledAtMs >= PAUSE_LATE_MS) {
      this.#resume();
    } else {
      const poll = (): void => this.#resumeWhenIdle({ idlePolls: count, polledAtMs: nowMs });
      realTime.setTimeout(poll, PAUSE_POLL_INTERVAL_MS).unref();
    }
  }

  #resume(): void {
    const waiting = this.#waiting ?? [];
    this.#waiting = undefined;
    for (const work of waiting) {
      this.#admit(work);
    }
  }
}
