// Plays, pauses and rewinds the playground. A moment is a topology, a seed and timed actions, so rewinding replays from the
// start. Independent of the page and the worker.
import { assert, KvorumError } from "@kvorum/base";
import { createTopology, topologyFrom } from "@kvorum/wan";
import type { Command, Moment } from "../protocol/channel.ts";
import { roundTripsMsOf } from "../protocol/round-trips.ts";
import type { TimeState, Update } from "../protocol/update.ts";
import type { UserAction } from "../protocol/user-action.ts";
import { FRAME_MS_MAX, IN_TRANSIT_MS, RECORDING_MS_MAX, SPEED_MAX, SPEED_MIN } from "./limits.ts";
import { momentAt } from "./moments.ts";
import { type Recording, Replay } from "./replay.ts";
import { UpdateCache } from "./update-cache.ts";

export interface PlaybackOptions {
  readonly onUpdates: (updates: readonly Update[]) => void;
  /** Resolves when the next frame is due. @returns real time since the last frame, in ms */
  readonly nextFrame: () => Promise<number>;
}

export class Playback {
  readonly #options: PlaybackOptions;
  readonly #commands: Command[] = [];
  #onCommand: (() => void) | null = null;
  /** Null before the first moment is open. */
  #replay: Replay | null = null;
  #speed = 0;
  #clustersOpened = 0;
  #isClosed = false;

  constructor(options: PlaybackOptions) {
    this.#options = options;
  }

  /** The result arrives as updates. */
  send(command: Command): void {
    this.#commands.push(command);
    if (this.#isJumpNext) {
      this.#replay?.world.halt(); // interrupt any seek in progress
    }
    this.#onCommand?.();
  }

  /** Opens the default cluster, with no actions, at real-time speed. */
  openOrdinary(): void {
    this.send({ kind: "open", moment: { topology: "deploy", seed: 1, acts: [], atMs: 0, speed: 1, isPlaying: true } });
  }

  /** Reports a failed command. A page without a cluster yet gets the default one. */
  refuse(error: unknown): void {
    this.#options.onUpdates([{ kind: "notice", message: KvorumError.from(error).message }]);
    if (this.#replay === null) {
      this.openOrdinary();
    }
  }

  /** Executes commands in order and advances time between them, until `close`. */
  async run(): Promise<void> {
    while (!this.#isClosed) {
      const command = this.#nextCommand();
      if (command !== undefined) {
        await this.#grant(command).catch((error) => this.refuse(error));
      } else if (this.#speed > 0) {
        await this.#playFrame();
      } else {
        await new Promise<void>((resolve) => {
          this.#onCommand = resolve;
        });
      }
    }
    await this.#replay?.world.close();
  }

  close(): void {
    this.#isClosed = true;
    this.#onCommand?.();
  }

  /** Of consecutive queued seeks, only the last is executed. */
  #nextCommand(): Command | undefined {
    const command = this.#commands.shift();
    const next = this.#commands[0];
    const isVain = (command?.kind === "go" && this.#isJumpNext) || (command?.kind === "open" && next?.kind === "open");
    return isVain ? this.#nextCommand() : command;
  }

  get #isJumpNext(): boolean {
    const [next] = this.#commands;
    return next?.kind === "go" || next?.kind === "open";
  }

  async #grant(command: Command): Promise<void> {
    switch (command.kind) {
      case "act":
        await this.#act(command.act);
        break;
      case "speed":
        this.#speed = command.speed <= 0 ? 0 : Math.min(SPEED_MAX, Math.max(SPEED_MIN, command.speed));
        break;
      case "step":
        this.#speed = 0;
        await this.#here.step();
        break;
      case "go":
        await this.#go(Math.min(RECORDING_MS_MAX, Math.max(0, command.atMs)));
        break;
      case "open":
        await this.#open(command.moment);
        break;
    }
    if (!this.#isJumpNext) {
      this.#tell(); // skipped before a seek, which would replace it immediately
    }
  }

  /** A scenario starts on a new cluster, since earlier actions would affect its result. */
  async #act(act: UserAction): Promise<void> {
    const wanted = act.kind === "run" ? await clusterOf(act.scenario) : null;
    if (wanted !== null) {
      const playback = this.#speed > 0 ? { speed: this.#speed, isPlaying: true } : {};
      await this.#open({ ...wanted, ...playback, acts: [], atMs: 0 });
    }
    await this.#here.act(act);
    this.#here.updates.add([{ kind: "recording", acts: this.#here.recording.acts }]);
  }

  async #playFrame(): Promise<void> {
    const { world } = this.#here;
    const passedMs = Math.min(FRAME_MS_MAX, await this.#options.nextFrame());
    world.joinFlows(this.#speed);
    await this.#here.passTo(Math.min(RECORDING_MS_MAX, world.atMs + passedMs * this.#speed));
    if (world.atMs >= RECORDING_MS_MAX) {
      this.#speed = 0;
    }
    this.#tell();
  }

  /** Seeks to `atMs`. A cached target is shown immediately, and a rewind replays from the start. */
  async #go(atMs: number): Promise<void> {
    const { world, recording, updates, past } = this.#here;
    const isRemembered = atMs <= recording.cache.untilMs;
    if (isRemembered) {
      const remembered = [{ kind: "world", world: recording.world } as const, ...recording.cache.at(atMs)];
      this.#explainTime(remembered, { atMs, way: { atMs: 0, toMs: atMs } });
    }
    if (momentAt(atMs) < world.atMs) {
      await this.#begin(recording);
    } else if (isRemembered && !updates.hasWorld) {
      updates.add(past);
    }
    await this.#jumpTo(atMs, { isRemembered });
  }

  async #open({ topology, seed, settings, acts, atMs, speed, isPlaying, lesson }: Moment): Promise<void> {
    const inOrder = acts.map((done) => ({ ...done, atMs: momentAt(done.atMs) })).toSorted((a, b) => a.atMs - b.atMs);
    const endMs = Math.max(atMs, inOrder.at(-1)?.atMs ?? 0);
    const preset = typeof topology === "string" ? { preset: topology } : {};
    const resolved = topologyFrom(topology);
    this.#clustersOpened += 1;
    this.#speed = isPlaying === true ? (speed ?? 1) : 0;
    const world = {
      mode: "sim",
      serial: this.#clustersOpened,
      topology: resolved,
      roundTripsMs: roundTripsMsOf(resolved),
      ...preset,
      ...(settings === undefined ? {} : { settings }),
      seed,
    } as const;
    // Shows the map while the cluster starts. The time of the previous cluster must not get into the address.
    const time = { atMs: 0, endMs, way: { atMs: 0, toMs: atMs }, speed: this.#speed, isVirtual: true, traceHash: null };
    this.#options.onUpdates([
      { kind: "world", world },
      { kind: "recording", acts: inOrder },
      { kind: "opened", speed: speed ?? null, lesson: lesson ?? null },
      { kind: "time", time },
    ]);
    await this.#begin({ world, acts: inOrder, endMs, cache: new UpdateCache() });
    await this.#jumpTo(atMs, { isRemembered: false });
  }

  async #begin(recording: Recording): Promise<void> {
    const replay = await Replay.begin(recording);
    await this.#replay?.world.close();
    this.#replay = replay;
  }

  /**
   * Publishes only the messages in flight at the target. @param isRemembered the target is already shown from the cache
   */
  async #jumpTo(toMs: number, { isRemembered }: { readonly isRemembered: boolean }): Promise<void> {
    const { world, updates } = this.#here;
    const showTransit = setInterval(() => {
      world.takeFlows();
      this.#explainTime(isRemembered ? [] : updates.take(), {
        atMs: isRemembered ? toMs : world.atMs,
        way: { atMs: world.atMs, toMs },
      });
    }, IN_TRANSIT_MS);
    if (!this.#isJumpNext) {
      await this.#here.passTo(toMs);
    }
    clearInterval(showTransit);
    const flows = world.takeFlows().filter(({ arrivesAtMs }) => arrivesAtMs !== null && arrivesAtMs > world.atMs);
    updates.add([{ kind: "flows", flows }]);
  }

  /** Publishes the buffered updates. */
  #tell(): void {
    const { world, updates } = this.#here;
    updates.add([{ kind: "flows", flows: world.takeFlows() }]);
    this.#explainTime(updates.take(), { atMs: world.atMs, traceHash: world.traceHash });
  }

  #explainTime(updates: readonly Update[], moment: Pick<TimeState, "atMs" | "way"> & Partial<TimeState>): void {
    const { endMs } = this.#here.recording;
    const time = { endMs, speed: this.#speed, isVirtual: true, traceHash: null, ...moment };
    this.#options.onUpdates([...updates, { kind: "time", time }]);
  }

  get #here(): Replay {
    assert(this.#replay !== null, "a moment is opened before anything else is sent");
    return this.#replay;
  }
}

/** Null if the scenario is invalid; the error is reported when it is run. */
async function clusterOf(scenario: string): Promise<Omit<Moment, "acts" | "atMs"> | null> {
  const { scenarioOf } = await import("../controller/own-cluster-runner.ts");
  try {
    const { topology, seed, regionLeaseMs, operationsOpenMax, startAtMs } = scenarioOf(scenario);
    return {
      topology: typeof topology === "string" ? topology : createTopology(topology, { source: "topology" }),
      seed,
      settings: { regionLeaseMs, operationsOpenMax, ...(startAtMs !== undefined && { startAtMs }) },
    };
  } catch {
    return null;
  }
}
