// The receiving end of a lane's stream. Each part of a frame passes through the emulated WAN, and the frame is
// delivered when the last part arrives. Earlier parts only signal that the sender is alive.
import type { DatacenterId } from "@kvorum/base";
import type { PeerFrame } from "@kvorum/protocol";
import type { EmulatedWan } from "../emulated-wan/emulated-wan.ts";
import { FRAME_OVERHEAD_BYTES } from "../limits.ts";

export interface LaneReceiverOptions {
  readonly from: DatacenterId;
  readonly emulatedWan: Pick<EmulatedWan, "receive">;
  /** Added to the sender's stamps (peer-clock.ts). Default: 0. */
  readonly clockShiftMs?: number;
  readonly onFrame: (packed: Uint8Array) => void;
  /** Called before the frame that carries it is delivered. */
  readonly onHistory: (encoded: Uint8Array) => void;
  readonly onSharedUse: (encoded: Uint8Array) => void;
  /** Called when any part of a frame but the last arrives. */
  readonly onPart: () => void;
}

/** A frame being reassembled. */
interface Incoming {
  readonly parts: Uint8Array[];
  /** The number of parts that the emulated WAN has delivered. A cut link drops some. */
  arrived: number;
}

export class LaneReceiver {
  readonly #options: LaneReceiverOptions;
  #incoming: Incoming = { parts: [], arrived: 0 };

  constructor(options: LaneReceiverOptions) {
    this.#options = options;
  }

  receive({ packed, sentAtMs, unfinished, sharedUse, history }: PeerFrame): void {
    const { from, emulatedWan, onPart, clockShiftMs = 0 } = this.#options;
    if (sharedUse !== undefined) {
      this.#options.onSharedUse(sharedUse);
      return;
    }
    if (history !== undefined) {
      this.#options.onHistory(history);
    }
    const incoming = this.#incoming;
    incoming.parts.push(packed);
    if (!unfinished) {
      this.#incoming = { parts: [], arrived: 0 };
    }
    const deliver = (): void => {
      incoming.arrived += 1;
      if (unfinished) {
        onPart();
      } else {
        this.#finish(incoming);
      }
    };
    emulatedWan.receive({
      from,
      sentAtMs: sentAtMs + clockShiftMs,
      sizeBytes: packed.length + FRAME_OVERHEAD_BYTES,
      deliver,
    });
  }

  #finish({ parts, arrived }: Incoming): void {
    const [first] = parts;
    if (first !== undefined && arrived === parts.length) {
      this.#options.onFrame(parts.length === 1 ? first : Buffer.concat(parts));
    }
  }
}
