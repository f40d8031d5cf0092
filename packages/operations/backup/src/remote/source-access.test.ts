// These functions only examine text, so no name here is resolved or contacted.
import { expect, test } from "vitest";
import { parseSource, resolveReadUrl } from "./source-access.ts";

const TOKEN = "secret-token";

test.for(["https://kv.invalid/connect", "http://localhost:4512", "http://127.0.0.1/", "HTTP://[::1]:4512"])(
  "parseSource: the token may go to %s",
  (url) => {
    expect(parseSource(url, TOKEN).url).toEqual(new URL(url));
  },
);

test.for([
  ["http://kv.invalid/connect", TOKEN, "unencrypted"],
  ["http://127.0.0.1.kv.invalid/", TOKEN, "unencrypted"],
  [`http://localhost.invalid/${TOKEN}?key2=secret`, TOKEN, "unencrypted"],
  ["https://me:secret@kv.invalid/", TOKEN, "contains credentials"],
  ["https://me:secret@[kv.invalid/", TOKEN, "not a valid URL"],
  ["https://kv.invalid/", undefined, "it is not set"],
  ["https://kv.invalid/", "Bearer secret", "it has a space"],
  ["https://kv.invalid/", "secret\nsecret", "a character that no token has"],
] as const)("parseSource: %s with %j is refused, and no secret is repeated", ([url, token, cause]) => {
  expect(() => parseSource(url, token)).toThrow(cause);
  expect(() => parseSource(url, token)).not.toThrow("secret");
});

test("resolveReadUrl: the user's token stays at its origin, and no token leaves without HTTPS", () => {
  const resolve = (url: string, token: string): string =>
    resolveReadUrl(parseSource("https://kv.invalid/a/connect", TOKEN), { url, token }).href;
  expect(resolve("/v2/", TOKEN)).toBe("https://kv.invalid/v2/snapshot_read");
  expect(resolve("https://data.invalid", "issued")).toBe("https://data.invalid/snapshot_read");
  expect(() => resolve("//data.invalid", TOKEN)).toThrow("another server");
  expect(() => resolve("https://kv.invalid:444", TOKEN)).toThrow("another server");
  expect(() => resolve("http://kv.invalid", "issued")).toThrow("does not use HTTPS");
  expect(() => resolve("http://127.0.0.1", "issued")).toThrow("does not use HTTPS");
});
