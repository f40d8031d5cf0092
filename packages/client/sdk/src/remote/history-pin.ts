// Keeps a client with one history. A restored or rebuilt cluster may answer at the same addresses, and a restore drill may list
// production's nodes; a client that moved between them would see its writes disappear. So the client names its history in every
// session, and nodes of another history refuse those.
//
// The choice is final once the history has had a leader or has served the client. Until then it may be that of a single node that was
// restored by mistake, and a history with a leader replaces it.
import { compareVersionstamps, type Versionstamp } from "@kvorum/keyspace";
import { isSameHistory } from "@kvorum/kv";
import type { Pong } from "@kvorum/protocol";

type Report = Pick<Pong, "history" | "leader" | "applied">;

export class HistoryPin {
  #id: string | undefined;
  #isFinal = false;
  #applied: Versionstamp | undefined;
  /** Called when another history has replaced the choice. Open sessions still name the old one. */
  onMoved: () => void = () => undefined;

  /** Undefined until a node has reported a history. */
  get id(): string | undefined {
    return this.#id;
  }

  /** The latest versionstamp that a node of this history has reported. */
  get applied(): Versionstamp | undefined {
    return this.#applied;
  }

  get isFinal(): boolean {
    return this.#isFinal;
  }

  /** Whether a node that reports `history` certainly has another one than the client. */
  isOther(history: string | undefined): boolean {
    return this.#id !== undefined && history !== undefined && history !== "" && !isSameHistory(this.#id, history);
  }

  /** @param mayReplace false for a learner that the application did not name: in a restore drill, that may be a node of production */
  observe(report: Report, { mayReplace }: { readonly mayReplace: boolean }): void {
    this.#choose(report, mayReplace);
    const { history, applied } = report;
    if (applied !== undefined && history && !this.isOther(history)) {
      this.#applied = this.#applied && compareVersionstamps(this.#applied, applied) > 0 ? this.#applied : applied;
    }
  }

  #choose({ history, leader }: Report, mayReplace: boolean): void {
    if (this.#isFinal || !history) {
      return;
    }
    const isOther = this.isOther(history);
    if (isOther && (leader === null || !mayReplace)) {
      return;
    }
    this.#id = history;
    this.#isFinal = leader !== null;
    if (isOther) {
      this.#applied = undefined;
      this.onMoved();
    }
  }

  /** Records that an operation has succeeded. */
  confirm(): void {
    this.#isFinal = this.#id !== undefined;
  }
}
