// Calls the console's server with the token from the page's URL.
import { type ApiInput, type ApiName, type ApiOutput, ERROR_CODE_HEADER } from "../../protocol/api.ts";
import type { Failure } from "../../protocol/update.ts";
import { CONNECTION_TEXTS } from "../labels/failure-text.ts";

/** Its code is that of a KvorumError, or else `lost` or `refused`, as for the page's connection. */
class ApiError extends Error implements Failure {
  readonly code: string;

  constructor({ code, message }: Failure) {
    super(message);
    this.code = code;
  }
}

export class ApiClient {
  readonly #pageUrl: URL;

  constructor(pageUrl: URL) {
    this.#pageUrl = pageUrl;
  }

  /** @throws as `request` */
  async call<Name extends ApiName>(
    name: Name,
    input: ApiInput<Name>,
    signal: AbortSignal | null = null,
  ): Promise<ApiOutput<Name>> {
    const response = await this.request(name, { method: "POST", body: JSON.stringify(input), signal });
    return (await response.json()) as ApiOutput<Name>;
  }

  /** @throws an error for `failureOf` */
  async request(path: string, init: RequestInit): Promise<Response> {
    const token = this.#pageUrl.hash.slice(1);
    const headers = { authorization: `Bearer ${token}` };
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
