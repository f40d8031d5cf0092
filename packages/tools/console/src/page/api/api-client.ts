// Calls the console server's API with the token from the page's URL.
import type { ApiInput, ApiName, ApiOutput } from "../../protocol/api.ts";

export class ApiClient {
  readonly #pageUrl: URL;

  constructor(pageUrl: URL) {
    this.#pageUrl = pageUrl;
  }

  /** @throws Error with a message for the user */
  async call<Name extends ApiName>(
    name: Name,
    input: ApiInput<Name>,
    signal: AbortSignal | null = null,
  ): Promise<ApiOutput<Name>> {
    const token = this.#pageUrl.hash.slice(1);
    const request = {
      method: "POST",
      headers: { authorization: `Bearer ${token}` },
      body: JSON.stringify(input),
      signal,
    };
    const response = await fetch(new URL(`api/${name}`, this.#pageUrl), request).catch((cause: unknown) => {
      throw new Error("Cannot reach the console's server. Is the kvorum command still running?", { cause });
    });
    if (response.status === 401 || token === "") {
      throw new Error("The token in this URL is not valid. Open the URL that the kvorum command printed.");
    }
    if (!response.ok) {
      throw new Error(await response.text());
    }
    return (await response.json()) as ApiOutput<Name>;
  }
}
