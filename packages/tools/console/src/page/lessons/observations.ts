// What a lesson has observed on the cluster since it began. All its measurements come from here.

import type { ReadonlySignal } from "@preact/signals";
import { distinctNameOf } from "../../protocol/region-names.ts";
import type { LessonProgress } from "../../protocol/saved-lesson.ts";
import type { SceneDatacenter } from "../../protocol/scene.ts";
import type { ActionOutcome, Event } from "../../protocol/update.ts";
import { findRecord } from "../clients/await-action.ts";
import { labelOfRead } from "../labels/data-labels.ts";
import type { ActionRecord, Model } from "../model.ts";
import type { LessonRegions } from "./lesson-regions.ts";

type EndedRecord = ActionRecord & { readonly ended: NonNullable<ActionRecord["ended"]> };
type OutcomeOf<K extends ActionOutcome["kind"]> = Extract<ActionOutcome, { kind: K }>;

/** The lesson cannot continue; the message tells the user why. */
export class StuckError extends Error {
  override readonly name = "StuckError";
}

export const TIME_REWOUND =
  "The simulation was rewound past this lesson's actions, on which its answers depend. Restart the lesson.";

export class Observations {
  readonly cast: LessonRegions;
  readonly #model: Model;
  readonly #progress: ReadonlySignal<LessonProgress>;

  constructor(model: Model, cast: LessonRegions, progress: ReadonlySignal<LessonProgress>) {
    this.cast = cast;
    this.#model = model;
    this.#progress = progress;
  }

  get nowMs(): number {
    return this.#model.time.value?.atMs ?? 0;
  }

  /** Whether time can be paused and rewound. */
  get isTimeVirtual(): boolean {
    return this.#model.time.value?.isVirtual ?? false;
  }

  get leader(): string | null {
    return this.#model.scene.value?.leader ?? null;
  }

  get regionCount(): number {
    return this.#model.world.value?.topology.regions.length ?? 0;
  }

  get datacenters(): readonly SceneDatacenter[] {
    return this.#model.scene.value?.datacenters ?? [];
  }

  /** Since the lesson began. */
  get events(): readonly Event[] {
    return this.#model.events.value.filter(({ atMs }) => atMs >= this.#progress.peek().sinceMs);
  }

  nameOf(region: string): string {
    return distinctNameOf(this.#model.world.value?.topology ?? { regions: [] }, region);
  }

  /** The current result of an eventual read of the lesson's key in a region; null if absent or unreachable. */
  valueIn({ region }: { readonly region: string }): string | null {
    const version = this.#model.scene.value?.watched?.values.find((one) => one.region === region)?.version;
    return typeof version === "object" ? version.value : null;
  }

  isEverywhere(value: string): boolean {
    const values = this.#model.scene.value?.watched?.values ?? [];
    return values.length > 0 && values.every((one) => this.valueIn(one) === value);
  }

  /** When the last replica applied a write, by the write's trace; null until the trace shows every replica. */
  replicatedAtMs(name: string): number | null {
    const trace = this.events.findLast((event) => event.kind === "trace" && event.id === this.findId(name));
    const applied = trace?.kind === "trace" ? trace.spaceTime.steps.filter(({ what }) => what === "applied") : [];
    return applied.length < this.datacenters.length ? null : Math.max(...applied.map(({ atMs }) => atMs));
  }

  /** Undefined until the move has started its action. */
  findId(name: string): number | undefined {
    return this.#progress.peek().actionIds[name];
  }

  /** @throws StuckError — time was rewound to before the action ended */
  record(name: string): EndedRecord {
    const record = this.#model.records.value.find(({ id }) => id === this.findId(name));
    if (record === undefined || record.ended === null) {
      throw new StuckError(TIME_REWOUND);
    }
    return { ...record, ended: record.ended };
  }

  /** False if a rewind has undone any of the lesson's actions. */
  get isRemembered(): boolean {
    const known = new Set(this.#model.records.value.map(({ id }) => id));
    return Object.values(this.#progress.peek().actionIds).every((id) => known.has(id));
  }

  /** @returns a check that is true while a rewind has undone a result that the lesson has now */
  watchForRewind(): () => boolean {
    const ids = Object.values(this.#progress.peek().actionIds);
    const results = this.#model.records.peek().filter(({ id, ended }) => ids.includes(id) && ended !== null);
    // By time too, since an action after a rewind may reuse an id.
    const isKept = ({ id, ended }: ActionRecord): boolean => findRecord(this.#model, id)?.ended?.atMs === ended?.atMs;
    return () => !results.every(isKept) && this.isTimeVirtual;
  }

  isEnded(name: string): boolean {
    return this.#model.records.value.some(({ id, ended }) => id === this.findId(name) && ended !== null);
  }

  tookMs(name: string): number {
    return this.record(name).ended.tookMs;
  }

  /** The write that a read is known to have missed, and how long before the answer it was committed. */
  missedBy(name: string): { readonly value: string | null; readonly beforeMs: number } | null {
    const record = this.record(name);
    const missed = labelOfRead(record, this.#model.history)?.missed ?? null;
    return missed && { value: missed.value, beforeMs: record.ended.atMs - missed.committedAtMs };
  }

  /** Null if the outcome is of another kind. */
  outcome<K extends ActionOutcome["kind"]>(name: string, kind: K): OutcomeOf<K> | null {
    const { outcome } = this.record(name).ended;
    return isOfKind(outcome, kind) ? outcome : null;
  }
}

function isOfKind<K extends ActionOutcome["kind"]>(outcome: ActionOutcome, kind: K): outcome is OutcomeOf<K> {
  return outcome.kind === kind;
}
