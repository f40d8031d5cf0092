// The baseline for a batched protocol with the library's codec: one stream, up to 64 read responses per message, and as
// many messages in flight as the level requires. The project's performance targets refer to this echo.

import { type Client, type ClientDuplexStream, Metadata } from "@grpc/grpc-js";
import { measureClosedLoop, type Rate } from "../closed-loop.ts";
import { ECHO_OPERATIONS_PER_MESSAGE, KEY_BYTES, VALUE_BYTES } from "../limits.ts";
import { ECHO_SERVICE } from "./echo-service.ts";

const { path, requestSerialize, responseDeserialize } = ECHO_SERVICE.messages;
type Answers = Parameters<typeof requestSerialize>[0];
type AnswersReceived = ReturnType<typeof responseDeserialize>;

const VERSIONSTAMP_BYTES = 10;

/** Operations per second with `inFlight` in flight; latencies are per message. */
export class MessageEcho implements Disposable {
  readonly #stream: ClientDuplexStream<Answers, AnswersReceived>;
  /** The callback of each message in flight. Responses arrive in the order sent. */
  readonly #sent: (() => void)[] = [];

  constructor(client: Client) {
    this.#stream = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, new Metadata());
    this.#stream.on("data", () => this.#sent.shift()?.());
    // Cancelling the stream at the end raises an error; pending operations are not measured.
    this.#stream.on("error", () => {});
  }

  async measure(inFlight: number, durationMs: number): Promise<Rate> {
    const operations = Math.min(inFlight, ECHO_OPERATIONS_PER_MESSAGE);
    const operation = (): Promise<void> => this.#echo(answersTo(operations));
    const rate = await measureClosedLoop({ inFlight: inFlight / operations, durationMs, operation });
    return { ...rate, perSecond: rate.perSecond * operations };
  }

  [Symbol.dispose](): void {
    this.#stream.cancel();
  }

  #echo(answers: Answers): Promise<void> {
    return new Promise((resolve) => {
      this.#sent.push(resolve);
      this.#stream.write(answers);
    });
  }
}

/** Allocated for every message, as a real server would. */
function answersTo(operations: number): Answers {
  return {
    keys: Array.from({ length: operations }, () => ({
      entry: {
        key: Buffer.alloc(KEY_BYTES, 1),
        value: { encoding: "VALUE_ENCODING_BYTES", data: Buffer.alloc(VALUE_BYTES, 1) },
        versionstamp: Buffer.alloc(VERSIONSTAMP_BYTES, 1),
      },
    })),
  };
}
