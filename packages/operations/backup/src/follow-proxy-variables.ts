// The one rule for proxies: HTTPS_PROXY, HTTP_PROXY and NO_PROXY mean what they mean to Node.
import http from "node:http";
import { KvorumError } from "@kvorum/base";

/**
 * Applies them to `fetch` and to the global agents of this process. Another runtime may lack the function.
 * @returns a function that undoes it
 * @throws KvorumError invalid_argument — a variable is not a URL
 */
export function followProxyVariables(): (() => void) | undefined {
  try {
    return http.setGlobalProxyFromEnv?.();
  } catch {
    // Neither the value nor the cause is shown, since they may hold a password.
    throw new KvorumError("invalid_argument", "HTTP_PROXY or HTTPS_PROXY is not the URL of a proxy", {
      remedy: "write it as http://HOST:PORT, or unset it",
    });
  }
}
