// The playground without its worker, for tests that need its speeds or its links.
import { setImmediate } from "node:timers/promises";
import { FRAME_MS_MAX } from "../../../playground/limits.ts";
import { Playback } from "../../../playground/playback.ts";
import type { Moment } from "../../../protocol/channel.ts";
import type { Update } from "../../../protocol/update.ts";
import { found } from "../../clients/await-action.ts";
import { Model } from "../../model.ts";

export interface OpenPlayback extends AsyncDisposable {
  readonly model: Model;
}

/** Frames are as long as on the slowest device, and follow each other at once. */
export async function openPlayback(moment: Pick<Moment, "topology"> & Partial<Moment>): Promise<OpenPlayback> {
  let listener = (_updates: readonly Update[]): void => {};
  const playback = new Playback({
    onUpdates: (updates) => listener(updates),
    nextFrame: () => setImmediate(FRAME_MS_MAX),
  });
  const model = new Model({
    send: (command) => playback.send(command),
    listen: (onUpdates) => {
      listener = onUpdates;
      return () => {};
    },
  });
  const running = playback.run();
  playback.send({ kind: "open", moment: { seed: 1, acts: [], atMs: 0, ...moment } });
  await found(() => model.time.value?.traceHash ?? null, new AbortController().signal);
  return {
    model,
    [Symbol.asyncDispose]: async () => {
      playback.close();
      await running;
    },
  };
}
