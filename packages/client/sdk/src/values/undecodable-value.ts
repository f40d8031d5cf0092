// A stored value that this runtime cannot decode.
import { KvorumError, shareInstanceof } from "@kvorum/base";

/**
 * get(), getMany() and watch() fail with it. list() yields it as the entry's value, so that the other entries stay reachable.
 * Writing it as a value stores the original bytes.
 */
export class UndecodableValue extends KvorumError {
  /** In V8's format. */
  readonly bytes: Uint8Array;

  constructor(bytes: Uint8Array, cause: unknown) {
    const { message } = KvorumError.from(cause);
    super("invalid_argument", `a V8 value of ${bytes.length} bytes cannot be read: ${message}`, {
      cause,
      remedy: "read it with the runtime that wrote it, or overwrite or delete the key",
    });
    this.bytes = new Uint8Array(bytes);
  }
}

shareInstanceof(UndecodableValue, "UndecodableValue");
