// Calls the console's server with the token from the page's URL.
import { type ApiInput, type ApiName, type ApiOutput, ERROR_CODE_HEADER, HEARD_AT_HEADER } from "../../protocol/api.ts";
import type { Failure } from "../../protocol/update.ts";
import { CONNECTION_TEXTS } from "../labels/failure-text.ts";

/** Its code is that of a KvorumError, `lost` or `refused` as for the page's connection, or `expired` for a request that was not run. */
class ApiError extends Error implements Failure {
  readonly code: string;

  constructor({ code, message }: Failure) {
    super(message);
    this.code = code;
  }
}

export class ApiClient {
  readonly #pageUrl: URL;
  /** Aborted while the page has no connection. */
  #connection = new AbortController();
  /** On the server's clock; null until the first update. */
  #heardAtMs: number | null = null;

  constructor(pageUrl: URL) {
    this.#pageUrl = pageUrl;
  }

  /** The server's updates arrive. */
  connected(serverTimeMs: number): void {
    this.#heardAtMs = serverTimeMs;
    this.#connection = this.#connection.signal.aborted ? new AbortController() : this.#connection;
  }

  /** Fails the requests in flight, and all others until the page is connected again. */
  disconnected(connection: keyof typeof CONNECTION_TEXTS): void {
    this.#connection.abort(new ApiError({ code: connection, message: CONNECTION_TEXTS[connection] }));
  }

  /** @throws as `post` */
  async call<Name extends ApiName>(
    name: Name,
    input: ApiInput<Name>,
    signal: AbortSignal | null = null,
  ): Promise<ApiOutput<Name>> {
    const response = await this.post(name, input, signal);
    return (await response.json()) as ApiOutput<Name>;
  }

  /** @throws as `request` */
  async post(path: string, input: object, signal: AbortSignal | null = null): Promise<Response> {
    const connection = this.#connection.signal;
    if (connection.aborted) {
      throw new ApiError({ code: "expired", message: connection.reason.message });
    }
    return await this.request(path, {
      method: "POST",
      body: JSON.stringify(input),
      headers: this.#heardAtMs === null ? {} : { [HEARD_AT_HEADER]: `${this.#heardAtMs}` },
      signal: AbortSignal.any(signal === null ? [connection] : [connection, signal]),
    });
  }

  /** @throws an error for `failureOf` */
  async request(path: string, init: RequestInit & { readonly headers?: Record<string, string> }): Promise<Response> {
    const token = this.#pageUrl.hash.slice(1);
    const headers = { ...init.headers, authorization: `Bearer ${token}` };
    const response = await fetch(new URL(`api/${path}`, this.#pageUrl), { ...init, headers });
    // A missing or malformed token gets status 400, with this header too.
    if (response.headers.has("www-authenticate")) {
      throw new ApiError({ code: "refused", message: CONNECTION_TEXTS.refused });
    }
    if (!response.ok) {
      const code = response.headers.get(ERROR_CODE_HEADER) ?? "invalid_argument";
      throw new ApiError({ code, message: await response.text() });
    }
    return response;
  }
}

/** Any other error than the server's answer is the browser's report of a broken connection. */
export function failureOf(error: unknown): Failure {
  return error instanceof ApiError
    ? { code: error.code, message: error.message }
    : { code: "lost", message: CONNECTION_TEXTS.lost };
}
