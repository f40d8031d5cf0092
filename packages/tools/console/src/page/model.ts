// The Cluster view's state as signals, built only from the updates received.
import { batch, computed, type ReadonlySignal, type Signal, signal } from "@preact/signals";
import type { Channel, Command } from "../protocol/channel.ts";
import type { LostRange } from "../protocol/key-version.ts";
import type { SavedLesson } from "../protocol/saved-lesson.ts";
import type { Scene } from "../protocol/scene.ts";
import type {
  ActionEnd,
  ClusterInstance,
  Connection,
  Event,
  Flow,
  Leg,
  Sample,
  TimeState,
  Update,
  Verification,
} from "../protocol/update.ts";
import type { TimedAction, UserAction } from "../protocol/user-action.ts";
import { CONNECTION_TEXTS } from "./labels/failure-text.ts";

/** An action and its outcome. */
export interface ActionRecord extends TimedAction {
  /** Null: it is in flight. */
  readonly ended: ActionEnd | null;
  /** Set if another page of the console sent it. */
  readonly isForeign?: boolean;
  /** Each is absent until it is known. */
  readonly legs?: readonly Leg[];
  readonly latest?: Verification;
}

/** What the page knows of the cluster's past. */
export interface History {
  readonly records: readonly ActionRecord[];
  readonly lost: readonly LostRange[];
}

/** Unless it is `connected`, everything that the page shows is old. `stopped`: no process of a live cluster runs. */
export type PageState = Connection | "stopped";

export class Model {
  readonly world: ReadonlySignal<ClusterInstance | null>;
  readonly time: ReadonlySignal<TimeState | null>;
  readonly scene: ReadonlySignal<Scene | null>;
  readonly samples: ReadonlySignal<readonly Sample[]>;
  readonly events: ReadonlySignal<readonly Event[]>;
  /** A message for the user, shown until dismissed. */
  readonly notice: Signal<string | null> = signal(null);
  /** The speed at which a paused playground resumes. */
  readonly resumeSpeed: Signal<number> = signal(1);
  /** Null: no lesson is open. */
  readonly lesson: Signal<SavedLesson | null> = signal(null);
  /** What a link to the playground holds. */
  readonly recording: ReadonlySignal<readonly TimedAction[]> = computed(() => this.#recording.value);
  /** In execution order. */
  readonly records: ReadonlySignal<readonly ActionRecord[]> = computed(() =>
    recordsFrom(this.#events.value, this.#channel),
  );
  readonly state: ReadonlySignal<PageState> = computed(() => {
    const datacenters = this.#world.value?.mode === "live" ? this.#scene.value?.datacenters : undefined;
    const connection = this.#connection.value;
    return connection === "connected" && datacenters?.every(({ state }) => state === "gone") ? "stopped" : connection;
  });
  readonly #recording: Signal<readonly TimedAction[]> = signal([]);
  readonly #connection: Signal<Connection> = signal("connected");
  readonly #world: Signal<ClusterInstance | null> = signal(null);
  readonly #time: Signal<TimeState | null> = signal(null);
  readonly #scene: Signal<Scene | null> = signal(null);
  readonly #samples: Signal<readonly Sample[]> = signal([]);
  readonly #events: Signal<readonly Event[]> = signal([]);
  readonly #channel: Channel;
  readonly #onFlows = new Set<(flows: readonly Flow[]) => void>();
  #lastFlows: readonly Flow[] = [];

  constructor(channel: Channel) {
    this.#channel = channel;
    this.world = this.#world;
    this.time = this.#time;
    this.scene = this.#scene;
    this.samples = this.#samples;
    this.events = this.#events;
    channel.listen((updates) => batch(() => this.#take(updates)));
  }

  get history(): History {
    return { records: this.records.value, lost: this.#scene.value?.lost ?? [] };
  }

  act(act: UserAction): void {
    this.send({ kind: "act", act });
  }

  send(command: Command): void {
    this.#channel.send(command);
  }

  /** Subscribes to flows; a late subscriber gets the most recent ones. @returns a function that unsubscribes */
  onFlows(draw: (flows: readonly Flow[]) => void): () => void {
    this.#onFlows.add(draw);
    draw(this.#lastFlows);
    return () => void this.#onFlows.delete(draw);
  }

  #take(updates: readonly Update[]): void {
    const samples: Sample[] = [];
    const events: Event[] = [];
    for (const one of updates) {
      switch (one.kind) {
        case "world":
          samples.length = 0;
          events.length = 0;
          this.#lastFlows = [];
          this.#connection.value = "connected";
          this.#world.value = one.world;
          this.#scene.value = null;
          this.#samples.value = [];
          this.#events.value = [];
          break;
        case "disconnected":
          this.#connection.value = one.connection;
          events.push(...endsOfInterrupted(this.records.value, this.#time.value?.atMs ?? 0));
          break;
        case "recording":
          this.#recording.value = one.acts;
          break;
        case "opened":
          this.resumeSpeed.value = one.speed ?? this.resumeSpeed.peek();
          this.lesson.value = one.lesson;
          break;
        case "time":
          this.#time.value = one.time;
          break;
        case "scene":
          this.#scene.value = one.scene;
          break;
        case "sample":
          samples.push(one.sample);
          break;
        case "event":
          events.push(one.event);
          break;
        case "notice":
          this.notice.value = one.message;
          break;
        case "flows":
          this.#lastFlows = one.flows;
          for (const draw of this.#onFlows) {
            draw(one.flows);
          }
          break;
      }
    }
    if (samples.length > 0) {
      this.#samples.value = [...this.#samples.value, ...samples];
    }
    if (events.length > 0) {
      this.#events.value = [...this.#events.value, ...events];
    }
  }
}

/** The outcomes of the actions in flight cannot arrive without a connection. A new connection replaces the whole history. */
function endsOfInterrupted(records: readonly ActionRecord[], atMs: number): readonly Event[] {
  const outcome = { kind: "failed", code: "lost", message: CONNECTION_TEXTS.lost } as const;
  return records
    .filter(({ ended }) => ended === null)
    .map((record) => ({ kind: "ended", id: record.id, atMs, tookMs: atMs - record.atMs, outcome }));
}

function recordsFrom(events: readonly Event[], { pageId }: Channel): readonly ActionRecord[] {
  const records = new Map<number, ActionRecord>();
  // The server's history may have dropped the start of an action.
  const extend = (id: number, part: Partial<ActionRecord>): void => {
    const record = records.get(id);
    if (record !== undefined) {
      records.set(id, { ...record, ...part });
    }
  };
  for (const event of events) {
    switch (event.kind) {
      case "acted":
        records.set(event.id, { ...event, ended: null, isForeign: (event.pageId ?? pageId) !== pageId });
        break;
      case "ended":
        extend(event.id, { ended: event });
        break;
      case "path":
        extend(event.id, { legs: event.legs });
        break;
      case "verified":
        extend(event.id, { latest: event.latest });
        break;
    }
  }
  return [...records.values()];
}
