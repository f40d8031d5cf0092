// Where the token of a KV Connect source may be sent, and how it is kept out of messages. Nothing here sends anything.
import { KvorumError } from "@kvorum/base";
import { redactUrl } from "@kvorum/sdk";

export interface Source {
  readonly url: URL;
  readonly accessToken: string;
  /** The URL for messages, without anything secret. */
  readonly name: string;
}

/** What a header may hold. `fetch` rejects anything else with a message that quotes it. */
export const HEADER_WORD: RegExp = /^[\x21-\x7e]+$/;

const LOOPBACK_HOST = /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/;

/**
 * @param variable the value of DENO_KV_ACCESS_TOKEN
 * @throws KvorumError invalid_argument — the URL is malformed or would expose the token; unauthenticated — no usable token
 */
export function parseSource(text: string, variable: string | undefined): Source {
  const accessToken = (variable ?? "").trim();
  const name = withoutSecrets(redactUrl(text).replace(/[?#].*/s, ""), [accessToken]);
  if (!URL.canParse(text)) {
    throw new KvorumError("invalid_argument", `--from-deno: ${name} is not a valid URL`);
  }
  const url = new URL(text);
  if (url.username !== "" || url.password !== "") {
    throw new KvorumError("invalid_argument", `--from-deno: ${name} contains credentials`, {
      remedy: "remove them from the URL, and put the token in DENO_KV_ACCESS_TOKEN",
    });
  }
  if (url.protocol !== "https:" && !isPlainLoopback(url)) {
    throw new KvorumError("invalid_argument", `--from-deno: ${name} would receive the token unencrypted`, {
      remedy: "use https://, or reach the server through a tunnel on 127.0.0.1",
    });
  }
  if (!HEADER_WORD.test(accessToken)) {
    const found = accessToken === "" ? "it is not set" : "it has a space, or a character that no token has";
    throw new KvorumError("unauthenticated", `--from-deno: ${name} needs a token in DENO_KV_ACCESS_TOKEN: ${found}`, {
      remedy: "set it to the source's token; for Deno Deploy, a personal or an organization token",
    });
  }
  return { url, accessToken, name };
}

/**
 * The URL for reads, from the endpoint and the data token that the source named. Deploy names another host, and issues a token for it.
 * @throws KvorumError invalid_argument — the endpoint would get a token unencrypted, or the user's own token at another origin
 */
export function resolveReadUrl(source: Source, endpoint: { readonly url: string; readonly token: string }): URL {
  const { accessToken, name } = source;
  const refuse = (problem: string): never => {
    const named = withoutSecrets(redactUrl(endpoint.url), [accessToken, endpoint.token]);
    throw new KvorumError("invalid_argument", `--from-deno: ${name} names the endpoint ${named}, ${problem}`, {
      remedy: "nothing was sent there; correct the endpoint that the server announces",
    });
  };
  if (!URL.canParse(endpoint.url, source.url.href)) {
    refuse("which is not a valid URL");
  }
  const url = new URL(endpoint.url, source.url);
  if (url.username !== "" || url.password !== "") {
    refuse("which contains credentials");
  }
  if (url.protocol !== "https:" && !(isPlainLoopback(url) && LOOPBACK_HOST.test(source.url.hostname))) {
    refuse("which does not use HTTPS");
  }
  if (url.origin !== source.url.origin && endpoint.token.includes(accessToken)) {
    refuse("which is another server, and would receive the token of DENO_KV_ACCESS_TOKEN");
  }
  url.pathname = `${url.pathname.replace(/\/$/, "")}/snapshot_read`;
  return url;
}

/** Where a redirect from `from` leads; undefined unless it stays at that origin, which alone may get the user's token. */
export function findRedirectUrl(from: URL, location: string | null): URL | undefined {
  const url = location !== null && URL.canParse(location, from.href) ? new URL(location, from) : undefined;
  return url?.origin === from.origin && url.username === "" && url.password === "" ? url : undefined;
}

/** For text that a server or the user wrote. */
export function withoutSecrets(text: string, secrets: readonly string[]): string {
  return secrets
    .filter((secret) => secret !== "")
    .reduce((rest, secret) => rest.replaceAll(secret, "***").replaceAll(encodeURIComponent(secret), "***"), text);
}

function isPlainLoopback({ protocol, hostname }: URL): boolean {
  return protocol === "http:" && LOOPBACK_HOST.test(hostname);
}
