// Stands for the listener of Deno.listen, for servers that are built on Deno.serveHttp, such as serve() of Deno's standard library.
// Each request of app.fetch arrives on a connection of its own.
import { scriptContext } from "./context.ts";

interface RequestEvent {
  readonly request: Request;
  readonly respondWith: (response: Response | PromiseLike<Response>) => Promise<void>;
}

const ADDRESS = { transport: "tcp", hostname: "127.0.0.1", port: 0 } as const;

export class MemoryListener {
  readonly #refusal: TypeError;
  readonly #backlog: MemoryConnection[] = [];
  readonly #acceptors: ((connection: MemoryConnection) => void)[] = [];
  #isAccepting = false;

  /** @param refusal for a request that the application cannot receive */
  constructor(refusal: TypeError) {
    this.#refusal = refusal;
  }

  async accept(): Promise<MemoryConnection> {
    this.#isAccepting = true;
    return this.#backlog.shift() ?? (await new Promise((resolve) => this.#acceptors.push(resolve)));
  }

  /** @param released ends the loop over the connections */
  iterator(released: Promise<void>): AsyncIterator<MemoryConnection> {
    let settle: (result: IteratorResult<MemoryConnection>) => void = () => {};
    void released.then(() => {
      this.#isAccepting = false;
      settle({ done: true, value: undefined });
    });
    return {
      next: () =>
        new Promise((resolve) => {
          settle = resolve;
          void this.accept().then((value) => resolve({ value }));
        }),
    };
  }

  async fetch(request: Request): Promise<Response> {
    if (!this.#isAccepting) {
      throw this.#refusal;
    }
    const connection = new MemoryConnection(request, this.#refusal);
    const accept = this.#acceptors.shift();
    if (accept === undefined) {
      this.#backlog.push(connection);
    } else {
      accept(connection);
    }
    return await connection.response.promise;
  }
}

/** Both the socket, and the HTTP connection that Deno.serveHttp makes of it. */
export class MemoryConnection {
  readonly localAddr: object = ADDRESS;
  readonly remoteAddr: object = ADDRESS;
  readonly response: PromiseWithResolvers<Response> = Promise.withResolvers();
  readonly #caller = scriptContext.getStore();
  readonly #refusal: TypeError;
  #request: Request | null;

  constructor(request: Request, refusal: TypeError) {
    this.#request = request;
    this.#refusal = refusal;
  }

  async nextRequest(): Promise<RequestEvent | null> {
    const [request, caller, { promise, resolve }] = [this.#request, this.#caller, this.response];
    this.#request = null;
    if (request === null) {
      await Promise.allSettled([promise]);
      return null;
    }
    // The server's loop has the context of the application's start. A handler's calls must count for the operation instead.
    const adopting = <T>(value: T): T => {
      scriptContext.enterWith(caller);
      return value;
    };
    return {
      get request() {
        return adopting(request);
      },
      get respondWith() {
        return adopting<RequestEvent["respondWith"]>(async (response) => resolve(response));
      },
    };
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<RequestEvent> {
    for (let event = await this.nextRequest(); event !== null; event = await this.nextRequest()) {
      yield event;
    }
  }

  /** A server that parses HTTP itself gets the end of the stream. */
  async read(): Promise<null> {
    this.response.reject(this.#refusal);
    return null;
  }

  close(): void {
    this.response.reject(new TypeError("the application closed the connection without a response"));
  }
}
