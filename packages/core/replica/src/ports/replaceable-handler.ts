// Lets two components receive the peers' messages, one after the other.
import type { MessageHandler, PeerTransport } from "./peer-transport.ts";

/** A transport accepts one handler for its lifetime, but state repair needs the messages before the replica does. */
export function withReplaceableHandler(transport: PeerTransport): PeerTransport {
  let handler: MessageHandler | undefined;
  transport.onMessage((from, message) => handler?.(from, message));
  return {
    send: (to, message) => transport.send(to, message),
    onMessage: (next) => {
      handler = next;
    },
  };
}
