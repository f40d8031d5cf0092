// A Node worker does not hold a store itself. Its helper process does, and the worker is a client of that process (ADR 27).
import { KvorumError } from "@kvorum/base";
import { nextIteration, realTime } from "@kvorum/runtime";
import { mainProcess } from "@kvorum/storage";
import type { StoreIdentity } from "../store/store-identity.ts";
import type { HelperCall, HoldAnswer } from "./helper-calls.ts";
import { HelperProcess } from "./helper-process.ts";

/** The holds of this thread that are open, or being opened. */
const HOLDS = new Set<HelperHold>();
let helper: HelperProcess | undefined;
/** What `helper` was last told. */
let reportedNowMs: number | null = null;
let lastId = 0;

/** Keeps a store open in the helper for one handle. The helper closes the store when its last hold is released. */
export class HelperHold {
  readonly #id = ++lastId;
  readonly #directory: string;
  #helper: HelperProcess | undefined;
  /** False once an attempt has shown that the helper is no longer the holder, as after the store was replaced. */
  #isCurrent = true;

  static isHeld(directory: string): boolean {
    return [...HOLDS].some((hold) => hold.#directory === directory && hold.#isCurrent);
  }

  /**
   * Tries once to make the helper the store's holder.
   * @param onOpening called once the helper has the lock
   * @returns undefined if no client could connect to the helper
   * @throws KvorumError data_locked — another thread or process holds the store; disk_failed — the helper has ended; and the errors of opening a store
   */
  static async acquire(
    directory: string,
    identity: StoreIdentity | undefined,
    onOpening: () => void,
  ): Promise<HelperHold | undefined> {
    const hold = new HelperHold(directory);
    try {
      const answer = await hold.#open(
        { kind: "hold", id: hold.#id, directory, ...(identity && { identity }) },
        onOpening,
      );
      if (answer.kind === "failed") {
        const { code, message, remedy, details } = answer;
        throw new KvorumError(code, message, { remedy, details });
      }
      if (answer.isReachable) {
        return hold;
      }
    } catch (error) {
      for (const other of HOLDS) {
        other.#isCurrent &&= other.#directory !== directory;
      }
      hold.release();
      throw error;
    }
    hold.release();
    return undefined;
  }

  private constructor(directory: string) {
    this.#directory = directory;
    if (HOLDS.size === 0) {
      mainProcess().on("exit", releaseAll);
    }
    HOLDS.add(this);
  }

  /** If it is the last hold, the store is flushed and unlocked when this returns. Idempotent. */
  release(): void {
    if (HOLDS.delete(this)) {
      if (HOLDS.size === 0) {
        mainProcess().off("exit", releaseAll);
      }
      this.#helper?.tryCall({ kind: "release", id: this.#id });
    }
  }

  async #open(call: HelperCall, onOpening: () => void): Promise<Exclude<HoldAnswer, { kind: "pending" }>> {
    // A call, because an idle helper ends without notice.
    if (helper?.tryCall({ kind: "set_date", nowMs: reportedNowMs }) !== true) {
      const { HELPER_PROGRAM } = await import("./helper-program.ts");
      if (helper === undefined || helper.hasEnded) {
        helper = new HelperProcess(HELPER_PROGRAM);
        reportedNowMs = null;
      }
    }
    const used = helper;
    this.#helper = used;
    reportFakeDate();
    for (;;) {
      const answer = used.call(call) as HoldAnswer;
      if (answer.kind !== "pending") {
        return answer;
      }
      if (answer.isLocked) {
        onOpening();
      }
      await nextIteration();
    }
  }
}

/** A test can fake the worker's Date to make keys expire, as in the main thread. The real Date costs no call. */
export function reportFakeDate(): void {
  const [beforeMs, seenMs, afterMs] = [realTime.wallNowMs(), Date.now(), realTime.wallNowMs()];
  const nowMs = beforeMs <= seenMs && seenMs <= afterMs ? null : seenMs;
  if (nowMs !== reportedNowMs) {
    reportedNowMs = nowMs;
    helper?.tryCall({ kind: "set_date", nowMs });
  }
}

/** As with Deno KV, a program need not call close(). */
function releaseAll(): void {
  for (const hold of HOLDS) {
    hold.release();
  }
}
