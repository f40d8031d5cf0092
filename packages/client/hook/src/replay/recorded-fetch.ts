// Answers an outbound fetch from the recording.
import { Buffer } from "node:buffer";
import type { FetchTarget } from "../dev/intercept-fetch.ts";
import type { SavedFetch } from "../dev/recording.ts";

const STATUSES_WITHOUT_BODY = [204, 205, 304];

/**
 * The closest match first: a URL may hold an id or a port that differs in the replay.
 * @param own those of the request that is being replayed, the unused ones first
 */
export function findSavedFetch(
  { method, url }: FetchTarget,
  own: readonly SavedFetch[],
  all: readonly SavedFetch[],
): SavedFetch | undefined {
  const find = (fetches: readonly SavedFetch[], ...parts: readonly ("href" | "origin" | "hostname" | "pathname")[]) =>
    fetches.find((saved) => saved.method === method && parts.every((part) => new URL(saved.url)[part] === url[part]));
  return (
    find(own, "href") ??
    find(all, "href") ??
    find(own, "hostname", "pathname") ??
    find(all, "origin", "pathname") ??
    find(own, "origin")
  );
}

/** @throws TypeError — as the recorded fetch did */
export function responseOf({ status, headers, body }: SavedFetch, url: URL): Response {
  if (status === null) {
    throw new TypeError("fetch failed");
  }
  const content = STATUSES_WITHOUT_BODY.includes(status) ? null : Buffer.from(body ?? "", "base64");
  // The recorded body is already decompressed.
  const kept = headers.flatMap(([name, value]) => (/^content-(?:encoding|length)$/.test(name) ? [] : [[name, value]]));
  const response = new Response(content, { status, headers: kept as [string, string][] });
  return Object.defineProperty(response, "url", { value: url.href });
}
