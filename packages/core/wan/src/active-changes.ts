// The active changes to a topology, in order. The last change to a setting wins.
import { KvorumError } from "@kvorum/base";
import { ACTIVE_CHANGES_MAX } from "./limits.ts";
import type { LinkChange } from "./link-change.ts";
import { effectOn, type LinkEnds, linksOf, type ResolvedChange, resolveChange } from "./link-effect.ts";
import type { LinkConditions } from "./link-model.ts";
import { clientRegionsOf, datacentersOf, type Topology } from "./topology.ts";

/** Immutable; `with` returns a new instance. */
export class ActiveChanges {
  readonly #topology: Topology;
  readonly #changes: readonly ResolvedChange[];

  private constructor(topology: Topology, changes: readonly ResolvedChange[]) {
    this.#topology = topology;
    this.#changes = changes;
  }

  static none(topology: Topology): ActiveChanges {
    return new ActiveChanges(topology, []);
  }

  /** Replaying them in this order produces the same links. */
  get list(): readonly LinkChange[] {
    return this.#changes.map((resolved) => resolved.change);
  }

  /**
   * Appends `added`, and drops changes that no longer have an effect.
   * @throws KvorumError invalid_argument — an unknown name, an out-of-range setting, or too many active changes
   */
  with(added: readonly LinkChange[]): ActiveChanges {
    const resolved = added.map((change) => resolveChange(this.#topology, change));
    const effective = withoutEffectless([...this.#changes, ...resolved], linksOf(this.#topology));
    if (effective.length > ACTIVE_CHANGES_MAX) {
      throw new KvorumError(
        "invalid_argument",
        `at most ${ACTIVE_CHANGES_MAX} link changes can be active at once, found ${effective.length}: heal some first`,
      );
    }
    return new ActiveChanges(this.#topology, effective);
  }

  /** The same changes on another topology, except those that name places missing from it. */
  on(topology: Topology): ActiveChanges {
    const places = new Set<string>([...clientRegionsOf(topology), ...datacentersOf(topology)]);
    const placed = this.list.filter(({ from, to }) => places.has(from) && (to === null || places.has(to)));
    return ActiveChanges.none(topology).with(placed);
  }

  /** A link's conditions with all changes applied to `base`. */
  conditionsOf(link: LinkEnds, base: LinkConditions): LinkConditions {
    let conditions = base;
    for (const change of this.#changes) {
      const effect = effectOn(change, link);
      if (effect.kind === "heal") {
        conditions = base;
      } else if (effect.kind === "set") {
        conditions = { ...conditions, ...effect.settings };
      }
    }
    return conditions;
  }
}

/**
 * Drops changes that are fully overwritten or healed, and heals whose changes are all dropped. A heal is kept while an
 * earlier change still applies elsewhere, so that replay does not revive it here.
 */
function withoutEffectless(changes: readonly ResolvedChange[], links: readonly LinkEnds[]): readonly ResolvedChange[] {
  const histories = links.map((link) => changes.map((change) => effectOn(change, link)));
  const kept = new Set<number>();
  for (const history of histories) {
    const lastWriters = new Map<string, number>();
    for (const [index, effect] of history.entries()) {
      if (effect.kind === "heal") {
        lastWriters.clear();
      } else if (effect.kind === "set") {
        for (const setting of Object.keys(effect.settings)) {
          lastWriters.set(setting, index);
        }
      }
    }
    for (const index of lastWriters.values()) {
      kept.add(index);
    }
  }
  const setters = new Set(kept);
  for (const history of histories) {
    let somethingToHeal = false;
    for (const [index, effect] of history.entries()) {
      somethingToHeal ||= effect.kind === "set" && setters.has(index);
      if (effect.kind === "heal" && somethingToHeal) {
        kept.add(index);
      }
    }
  }
  return changes.filter((_, index) => kept.has(index));
}
