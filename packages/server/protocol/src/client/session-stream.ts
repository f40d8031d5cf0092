// The client end of one Session stream: packs operations into frames and dispatches outcomes.
import { KvorumError } from "@kvorum/base";
import type { SessionEvents, SessionStream } from "../connections.ts";
import { sessionFrameCodec } from "../frame-codec.ts";
import { SESSION_FRAME_BYTES } from "../limits.ts";
import { packSessionFrames } from "../operation-codec.ts";
import { decodeOutcomes, type OutcomeItem } from "../outcome-codec.ts";
import { callError } from "./call-error.ts";
import type { KvChannel } from "./kv-channel.ts";

export function openSessionStream(channel: KvChannel, events: SessionEvents): SessionStream {
  let ended = false;
  const end = (error: Error | null): void => {
    if (!ended) {
      ended = true;
      events.onEnd(error);
    }
  };
  const call = channel.call("Session", {
    onMessage: (message) => {
      const decoded = decode(message);
      if (decoded instanceof KvorumError) {
        end(decoded);
        call.cancel();
      } else {
        events.onOutcomes(decoded);
      }
    },
    onEnd: (failure) => end(failure === null ? null : callError(failure, `session at ${channel.address}`)),
  });
  return {
    send: (operations) => {
      for (const frame of ended ? [] : packSessionFrames(operations, SESSION_FRAME_BYTES)) {
        call.write(sessionFrameCodec.encode(frame));
      }
    },
    close: () => {
      end(null);
      call.cancel();
    },
  };
}

function decode(message: Buffer): readonly OutcomeItem[] | KvorumError {
  try {
    return decodeOutcomes(sessionFrameCodec.decode(message).packed);
  } catch (error) {
    return KvorumError.from(error);
  }
}
