// The channel to the playground's worker. It opens the moment in the URL, if there is one.
import type { Channel, Command } from "../protocol/channel.ts";
import type { Update } from "../protocol/update.ts";
import { isMomentFragment } from "./link.ts";

/** The messages sent to the worker. */
export type PlaygroundCommand =
  | Command
  | { readonly kind: "open_link"; readonly fragment: string }
  | { readonly kind: "open_ordinary" }
  /** The page has handled one message of the worker. */
  | { readonly kind: "received" };

export function openPlayground(): Channel {
  const worker = new Worker(new URL("./playground-worker.ts", import.meta.url), { type: "module" });
  const send = (sent: PlaygroundCommand): void => worker.postMessage(sent);
  const openAddress = (): boolean => {
    const fragment = location.hash.slice(1);
    const isMoment = isMomentFragment(fragment);
    if (isMoment) {
      send({ kind: "open_link", fragment });
    }
    return isMoment;
  };
  if (!openAddress()) {
    send({ kind: "open_ordinary" });
  }
  addEventListener("hashchange", openAddress);
  worker.addEventListener("message", () => send({ kind: "received" }));
  const early: Update[] = [];
  const keep = ({ data }: MessageEvent<readonly Update[]>): void => void early.push(...data);
  worker.addEventListener("message", keep);
  return {
    send,
    listen: (onUpdates) => {
      const take = ({ data }: MessageEvent<readonly Update[]>): void => onUpdates(data);
      worker.removeEventListener("message", keep);
      onUpdates(early.splice(0)); // updates that arrived before the first listener
      worker.addEventListener("message", take);
      return () => worker.removeEventListener("message", take);
    },
  };
}
