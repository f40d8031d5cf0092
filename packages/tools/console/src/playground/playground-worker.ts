// The playground's worker: runs the cluster, receives commands and posts updates.
import "./node/buffer.ts";
import { FRAME_MS } from "./limits.ts";
import { valueOfFragment } from "./link.ts";
import { parseMoment } from "./parse-moment.ts";
import { Playback } from "./playback.ts";
import type { PlaygroundCommand } from "./playground-channel.ts";

let frameAtMs = performance.now();
let messagesInFlight = 0;
let onReceived = (): void => {};

/** Also waits for the page: on a slow device, a backlog of frames would delay every click. */
async function nextFrame(): Promise<number> {
  while (messagesInFlight > 0) {
    await new Promise<void>((resolve) => {
      onReceived = resolve;
    });
  }
  const sinceMs = performance.now() - frameAtMs;
  await new Promise((resolve) => setTimeout(resolve, FRAME_MS - sinceMs));
  const passedMs = performance.now() - frameAtMs;
  frameAtMs += passedMs;
  return passedMs;
}

const machine = new Playback({
  onUpdates: (updates) => {
    messagesInFlight += 1;
    postMessage(updates);
  },
  nextFrame,
});

async function take(command: PlaygroundCommand): Promise<void> {
  switch (command.kind) {
    case "received":
      messagesInFlight -= 1;
      onReceived();
      break;
    case "open_ordinary":
      machine.openOrdinary();
      break;
    case "open_link":
      await openLink(command.fragment);
      break;
    default:
      machine.send(command);
  }
}

async function openLink(fragment: string): Promise<void> {
  try {
    machine.send({ kind: "open", moment: parseMoment(await valueOfFragment(fragment)) });
  } catch (error) {
    machine.refuse(error);
  }
}

addEventListener("message", ({ data }: MessageEvent<PlaygroundCommand>) => void take(data));
await machine.run();
