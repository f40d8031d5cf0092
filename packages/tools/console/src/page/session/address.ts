// Keeps the playground's session in the page's address, so that a reload reaches the same moment as a shared link.
import { KvorumError } from "@kvorum/base";
import { computed, effect } from "@preact/signals";
import { ADDRESS_EVERY_MS } from "../../playground/limits.ts";
import { fragmentOf, momentOf } from "../../playground/link.ts";
import type { Model } from "../model.ts";

/** Null while a replay has not reached its moment. @throws KvorumError invalid_argument — the session is too long */
export async function findLink(model: Model): Promise<string | null> {
  const world = model.world.peek();
  const time = model.time.peek();
  return world === null || time === null || time.way !== undefined
    ? null
    : new URL(`#${await fragmentOf(momentOf(world, time, model.recording.peek()))}`, location.href).href;
}

export function keepAddress(model: Model): void {
  let isScheduled = false;
  let hasFailed = false;
  const write = async (): Promise<void> => {
    isScheduled = false;
    const before = location.href;
    try {
      const link = await findLink(model);
      // The user may have opened another link meanwhile.
      if (link !== null && location.href === before) {
        history.replaceState(null, "", link);
      }
      hasFailed = false;
    } catch (error) {
      if (!hasFailed) {
        model.notice.value = KvorumError.from(error).message;
      }
      hasFailed = true;
    }
  };
  // Not while time merely passes: the browser's history lists every address.
  const change = computed(() => {
    const time = model.time.value;
    return (
      time && `${model.world.value?.serial} ${model.events.value.length} ${time.speed === 0 && time.atMs} ${!time.way}`
    );
  });
  effect(() => {
    if (change.value !== null && !isScheduled) {
      isScheduled = true;
      setTimeout(write, ADDRESS_EVERY_MS);
    }
  });
}
