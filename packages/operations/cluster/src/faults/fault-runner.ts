// Injects faults into any cluster, tracks which are active, and heals them. Scenarios, chaos runs and the simulator only decide when.
//
// Faults overlap, and healing one must leave the others active: a node stays down while another fault keeps it down, and the
// remaining link faults are injected again after a link is healed.
import { type DatacenterId, KvorumError } from "@kvorum/base";
import type { LinkChange, Topology } from "@kvorum/wan";
import type { FaultControls, FaultEffect } from "./fault-controls.ts";
import { type FaultAction, faultKind, injectFault, labelFault } from "./faults.ts";
import { datacentersIn } from "./targets.ts";

/** The part of a cluster that the runner uses. */
interface FaultTarget {
  readonly topology: Topology;
  readonly clock: { nowMs(): number };
  faultControls(run: { readonly signal?: AbortSignal; readonly forMs?: number | undefined }): FaultControls;
}

export interface InjectedFault {
  readonly action: FaultAction;
  /** The datacenters whose processes, disks or links the fault affects. */
  readonly datacenters: readonly DatacenterId[];
  /** Settles when the injection is complete. May be ignored: an error is also in `failure`. */
  readonly effect: Promise<FaultEffect>;
  /** On the cluster's clock. Only the runner writes this and `failure`. */
  endedAtMs: number | null;
  failure: string | null;
}

/** The faults that a cluster had before the runner's first one. */
export interface EarlierFaults {
  readonly links: readonly LinkChange[];
  /** Flush delays in ms, by datacenter. */
  readonly slowDisks: Readonly<Record<string, number>>;
}

export class FaultRunner {
  /** Healing one of the runner's faults returns to these. Only an injected action that heals removes them. */
  earlier: EarlierFaults = { links: [], slowDisks: {} };
  readonly #cluster: FaultTarget;
  /** In the order of injection. Includes lasting faults whose injection failed halfway. */
  readonly #unhealed = new Map<InjectedFault, AbortController>();
  #hasInjected = false;

  constructor(cluster: FaultTarget) {
    this.#cluster = cluster;
  }

  get active(): readonly InjectedFault[] {
    return [...this.#unhealed].flatMap(([fault, { signal }]) =>
      fault.failure === null && !signal.aborted ? [fault] : [],
    );
  }

  /** Starts synchronously. @param forMs when the caller will heal it */
  inject(action: FaultAction, forMs?: number): InjectedFault {
    faultKind(action.kind); // An unknown kind throws before it is tracked.
    const { promise: effect, resolve, reject } = Promise.withResolvers<FaultEffect>();
    const datacenters = affectedBy(action, this.#cluster.topology);
    const fault: InjectedFault = { action, datacenters, effect, endedAtMs: null, failure: null };
    const healed = new AbortController();
    this.#hasInjected = true;
    this.#unhealed.set(fault, healed);
    this.#apply(fault, { signal: healed.signal, forMs }).then(resolve, reject);
    effect.catch((error) => {
      fault.failure = failureText(error);
      if (!needsHealing(action)) {
        this.#unhealed.delete(fault);
      }
    });
    return fault;
  }

  /** Also cancels an injection in flight. Idempotent; never rejects. */
  async heal(fault: InjectedFault): Promise<void> {
    const healed = this.#unhealed.get(fault);
    if (healed === undefined) {
      return;
    }
    try {
      healed.abort();
      const undo = undoOf(fault.action);
      if (undo !== null) {
        await this.#undo(this.#withoutHeld(undo));
        await this.#restoreLinkFaults(undo);
      }
      this.#end(fault);
    } catch (error) {
      fault.failure ??= `it could not be healed: ${failureText(error)}`;
    }
  }

  /** Heals in reverse order. Idempotent; never rejects. @returns what could not be healed */
  async healAll(): Promise<readonly string[]> {
    for (const fault of [...this.#unhealed.keys()].reverse()) {
      await this.heal(fault);
    }
    const problems = [...this.#unhealed.keys()].map(
      ({ action, failure }) => `${action.kind} ${labelFault(action).target}: ${failure}`,
    );
    // A run without faults leaves the links as the cluster's owner configured them.
    if (this.#hasInjected) {
      await this.#undo({ kind: "heal", a: null, b: null }).catch((error) =>
        problems.push(`links and disks: ${failureText(error)}`),
      );
    }
    return problems;
  }

  async #apply(fault: InjectedFault, run: Parameters<FaultTarget["faultControls"]>[0]): Promise<FaultEffect> {
    const { action, datacenters } = fault;
    const earlier = this.active.filter((other) => other !== fault && needsHealing(other.action));
    if (action.kind === "heal") {
      const there = earlier.filter(
        (other) => action.a === null || other.datacenters.some((id) => datacenters.includes(id)),
      );
      for (const other of there.reverse()) {
        await this.heal(other);
      }
    }
    const effect = await injectFault(action, this.#cluster.faultControls(run), run);
    if (!needsHealing(action)) {
      this.earlier = withoutHealed(this.earlier, action);
      // For example, a restart ends an earlier kill.
      for (const ended of [fault, ...earlier.filter((other) => undoes(action, other.action))]) {
        this.#end(ended);
      }
    }
    await this.#restoreLinkFaults(action);
    return effect;
  }

  #end(fault: InjectedFault): void {
    fault.endedAtMs ??= this.#cluster.clock.nowMs();
    this.#unhealed.delete(fault);
  }

  #injectUntracked(action: FaultAction): Promise<FaultEffect> {
    return injectFault(action, this.#cluster.faultControls({}));
  }

  /** A link gets its earlier faults in the same change that heals it, so that it is never without them. */
  #undo(undo: FaultAction): Promise<FaultEffect> {
    const controls = this.#cluster.faultControls({});
    const { links, slowDisks } = this.earlier;
    const restoreDisks = async (datacenters: readonly DatacenterId[]): Promise<void> => {
      for (const [flushMs, some] of Map.groupBy(datacenters, (id) => slowDisks[id] ?? 0)) {
        await controls.slowDisks(some, flushMs);
      }
    };
    return injectFault(undo, {
      ...controls,
      changeLinks: (change) => controls.changeLinks({ ...change, changes: [...(change.changes ?? []), ...links] }),
      ...(Object.keys(slowDisks).length > 0 && { slowDisks: restoreDisks }),
    });
  }

  #activeUndoneBy({ kind }: FaultAction): readonly InjectedFault[] {
    return this.active.filter(({ action }) => undoOf(action)?.kind === kind);
  }

  #withoutHeld(undo: FaultAction): FaultAction {
    const held = this.#activeUndoneBy(undo).flatMap(({ datacenters }) => datacenters);
    return "datacenters" in undo ? { ...undo, datacenters: undo.datacenters.filter((id) => !held.includes(id)) } : undo;
  }

  /** All at once, so that none is healed in between; clusters apply link changes in the order of the calls. */
  async #restoreLinkFaults(done: FaultAction): Promise<void> {
    if (done.kind === "heal") {
      await Promise.all(this.#activeUndoneBy(done).map(({ action }) => this.#injectUntracked(action)));
    }
  }
}

export function failureText(error: unknown): string {
  const { code, message } = KvorumError.from(error);
  return `${code}: ${message}`;
}

/** @param action one that needs no healing itself */
function withoutHealed({ links, slowDisks }: EarlierFaults, action: FaultAction): EarlierFaults {
  if (action.kind === "slow-disk") {
    return { links, slowDisks: { ...slowDisks, ...Object.fromEntries(action.datacenters.map((id) => [id, 0])) } };
  }
  if (action.kind !== "heal") {
    return { links, slowDisks };
  }
  const { a: from, b: to } = action;
  return from === null
    ? { links: [], slowDisks: {} }
    : { links: links.length === 0 ? [] : [...links, { from, to, bothWays: true, heal: true }], slowDisks };
}

function undoOf(action: FaultAction): FaultAction | null {
  return faultKind(action.kind).undo?.(action) ?? null;
}

function needsHealing(action: FaultAction): boolean {
  return faultKind(action.kind).hasCleanup ?? undoOf(action) !== null;
}

function undoes(action: FaultAction, earlier: FaultAction): boolean {
  const undo = undoOf(earlier);
  return (
    undo?.kind === action.kind &&
    "datacenters" in undo &&
    "datacenters" in action &&
    undo.datacenters.every((id) => action.datacenters.includes(id))
  );
}

function affectedBy(action: FaultAction, topology: Topology): readonly DatacenterId[] {
  const places = ["a" in action ? action.a : null, "b" in action ? action.b : null];
  return "datacenters" in action ? action.datacenters : places.flatMap((place) => datacentersIn(topology, place));
}
