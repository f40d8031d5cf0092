// Keeps the playground's session in the page's address, so that a reload reaches the same moment as a shared link.
import { KvorumError } from "@kvorum/base";
import { computed } from "@preact/signals";
import { fragmentOf, momentOf } from "../../playground/link.ts";
import type { Model } from "../model.ts";

/** Interval between updates of the address during playback, in ms of real time. Safari allows about three a second. */
const ADDRESS_EVERY_MS = 1_000;

/** A link that opens the present moment. Null before a cluster is open. @throws KvorumError invalid_argument — the session is too long */
export async function findLink(model: Model, { isPlaying }: { readonly isPlaying: boolean }): Promise<string | null> {
  const world = model.world.peek();
  const time = model.time.peek();
  const lesson = model.lesson.peek();
  if (world === null || time === null) {
    return null;
  }
  const fragment = await fragmentOf({
    ...momentOf(world, time, model.recording.peek()),
    speed: time.speed || model.resumeSpeed.peek(),
    ...(isPlaying && { isPlaying }),
    ...(lesson !== null && { lesson }),
  });
  return new URL(`#${fragment}`, location.href).href;
}

/** Call it before the cluster is replaced: the session so far stays in the browser's history, and Back returns to it. */
export function beginHistoryEntry(): void {
  history.pushState(null, "");
}

/** Updates the address at once after every change, and at an interval while only time passes. */
export function keepAddress(model: Model): void {
  const write = addressWriter(model);
  const speed = computed(() => model.time.value?.speed);
  const stoppedAtMs = computed(() => {
    const time = model.time.value;
    return time?.way?.toMs ?? (time?.speed === 0 ? time.atMs : null);
  });
  for (const part of [model.recording, model.lesson, speed, stoppedAtMs]) {
    part.subscribe(write);
  }
  setInterval(write, ADDRESS_EVERY_MS);
}

function addressWriter(model: Model): () => Promise<void> {
  let writesBegun = 0;
  /** Why the address is out of date. The user is told once. */
  let failure: string | null = null;
  const report = (message: string | null): void => {
    if (message !== failure && (message !== null || model.notice.peek() === failure)) {
      model.notice.value = message;
    }
    failure = message;
  };
  return async () => {
    writesBegun += 1;
    const ordinal = writesBegun;
    const before = location.href;
    try {
      const link = await findLink(model, { isPlaying: (model.time.peek()?.speed ?? 0) > 0 });
      report(null);
      // A later write may have begun meanwhile, or the user may have opened another link.
      if (link !== null && link !== before && ordinal === writesBegun && location.href === before) {
        history.replaceState(null, "", link);
      }
    } catch (error) {
      // A browser refuses too frequent updates with a DOMException. The next interval retries.
      if (!(error instanceof DOMException)) {
        report(KvorumError.from(error).message);
      }
    }
  };
}
