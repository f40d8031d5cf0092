// Extends Deno's BroadcastChannel, which reaches one process, to the copies in the other regions.
import { Buffer } from "node:buffer";
import { v8Serializer } from "@kvorum/sdk";
import { replaceProperty } from "./deno-api.ts";
import type { SupervisorLink } from "./supervisor-link.ts";

export function patchBroadcastChannel(link: SupervisorLink): void {
  const Native = globalThis.BroadcastChannel;
  if (Native === undefined) {
    return;
  }
  const open = new Set<BroadcastChannel>();

  class BroadcastChannel extends Native {
    constructor(name: string) {
      super(name);
      open.add(this);
      link.open();
    }

    override postMessage(message: unknown): void {
      super.postMessage(message);
      try {
        const base64 = Buffer.from(v8Serializer.serialize(message)).toString("base64");
        link.send({ kind: "broadcast", channel: this.name, base64 });
      } catch {
        // Shared memory and blobs cannot leave the process.
      }
    }

    override close(): void {
      open.delete(this);
      super.close();
    }
  }

  link.onBroadcast = ({ channel: name, base64 }) => {
    for (const channel of [...open].filter((candidate) => candidate.name === name)) {
      const data = v8Serializer.deserialize(Buffer.from(base64, "base64"));
      channel.dispatchEvent(new MessageEvent("message", { data }));
    }
  };
  replaceProperty(globalThis, "BroadcastChannel", BroadcastChannel);
}
