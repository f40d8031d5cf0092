// The KV calls of a test cluster's clients, which its close fails. The last tick of an interval has no caller that would catch the
// error, so it is not reported as an unhandled rejection.
import { BadResource } from "@kvorum/sdk";
import type { SimClientOptions } from "@kvorum/sim-cluster/internals";
import { expectRefusalsAfter, expectRejection } from "../test-clock/expected-rejections.ts";

type Interceptor = NonNullable<SimClientOptions["intercept"]>;

export class CallsInFlight {
  readonly #closing: AbortSignal;
  #count = 0;
  #hasFailedAtClose = false;

  constructor(closing: AbortSignal) {
    this.#closing = closing;
  }

  get count(): number {
    return this.#count;
  }

  /** Whether the application may be reacting to the close. */
  get hasFailedAtClose(): boolean {
    return this.#hasFailedAtClose;
  }

  createInterceptor(inner: Interceptor = (operation, submit) => submit(operation)): Interceptor {
    return (operation, submit) => {
      const submitted = inner(operation, submit);
      // Watches and listeners end without an error.
      return operation.kind === "watch" || operation.kind === "queue" ? submitted : this.#track(submitted);
    };
  }

  async #track(submitted: ReturnType<Interceptor>): ReturnType<Interceptor> {
    this.#count += 1;
    try {
      const outcome = await submitted;
      if (!this.#closing.aborted) {
        return outcome;
      }
    } finally {
      this.#count -= 1;
    }
    this.#hasFailedAtClose = true;
    const error = new BadResource();
    expectRejection(error);
    expectRefusalsAfter(this.#closing);
    throw error;
  }
}
