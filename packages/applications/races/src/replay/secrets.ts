// Keeps cookies, tokens and passwords out of a report. Each becomes a numbered placeholder, so that equal ones still look equal.
import { Buffer } from "node:buffer";
import { isError } from "@kvorum/base";
import type { Recording, SavedRequest } from "@kvorum/preload/recording";

/** A shorter secret also occurs by chance, as part of other text. */
const SECRET_CHARS_MIN = 5;

import { Words } from "../report/format-value.ts";

/** Of a header, a field, a property or a key part that precedes a secret. */
const SECRET_NAME =
  /pass(?!enger)|pwd|secret|token|cookie|session|authorization|credential|api.?key|csrf|xsrf|signature|salt|hash(?!tag)|^(?:sid|auth|pin|otp|pw|jwt|code)$/i;
/** A long run of letters and digits may be a session id or a hash, wherever it appears. */
const TOKEN_LIKE = /[\w+=$-]{20,}(?:[./][\w+=$-]+)*/g;
/** A part of a key that is already text, such as `["session", "abc"]`, with the part before it. */
const KEY_PART = /(?<=(?:\[|, )"([\w-]+)", )"(?!<hidden)((?:[^"\\]|\\.)+)"/g;
/** The password of a URL, as in `postgres://app:password@db`. It may itself contain an `@`. */
const URL_PASSWORD = /(?<=:\/\/[^\s/:"]*:)(?!<hidden)[^\s/"]+(?=@)/g;
/** A parameter of a URL or of a connection string, as in `?password=…` and `;Pwd=…`. */
const PARAMETER = /(?<=[?&;]([\w.-]+)=)(?!<hidden)[^\s&;#"'<]+/g;
const MULTIPART_FIELD = /; name="([^"]*)"\r\n\r\n(.*?)\r\n--/gs;

export class Secrets {
  readonly #known = new Set<string>();
  readonly #placeholders = new Map<string, string>();

  constructor({ requests, fetches }: Pick<Recording, "requests" | "fetches">) {
    for (const request of requests) {
      this.learnRequest(request);
    }
    this.#learnFetches(fetches);
  }

  /** @param pairs as in a Cookie header */
  learnCookies(pairs: readonly string[]): void {
    for (const pair of pairs) {
      const [, name = "", value = ""] = /^\s*([^=]*)=\s*"?([^;"]*)/.exec(pair) ?? [];
      // A short value such as `dark` or `1` would hide unrelated data.
      if (value.length > SECRET_CHARS_MIN || SECRET_NAME.test(name)) {
        this.#learn(value, ...new URLSearchParams(`v=${value}`).values());
      }
    }
  }

  readonly hide = (value: unknown): unknown => this.#hide(value, false, []);

  hideIn(text: string): string {
    if (this.#known.has(text)) {
      return this.#placeholderOf(text);
    }
    const contained = [...this.#known].filter((secret) => text.includes(secret)).sort((a, b) => b.length - a.length);
    // A very short secret is hidden only as a whole word.
    const patterns = contained.map((secret) => {
      const escaped = secret.replace(
        /[^\w\s]/g,
        (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
      );
      return secret.length < SECRET_CHARS_MIN ? `(?<!\\w)${escaped}(?!\\w)` : escaped;
    });
    const rest =
      patterns.length === 0 ? text : text.replace(new RegExp(patterns.join("|"), "g"), (it) => this.#placeholderOf(it));
    const named = rest
      .replace(URL_PASSWORD, (password) => this.#placeholderOf(password))
      .replace(PARAMETER, (value, name: string) => (SECRET_NAME.test(name) ? this.#placeholderOf(value) : value))
      .replace(KEY_PART, (part, name: string, secret: string) =>
        SECRET_NAME.test(name) ? `"${this.#placeholderOf(secret)}"` : part,
      );
    return named.replace(TOKEN_LIKE, (run) => (/\d/.test(run) && /[a-z]/i.test(run) ? this.#placeholderOf(run) : run));
  }

  #hide(value: unknown, isSecret: boolean, parents: readonly unknown[]): unknown {
    const inner = (part: unknown, name: unknown): unknown =>
      parents.includes(part)
        ? "<cycle>"
        : this.#hide(part, typeof name === "string" && SECRET_NAME.test(name), [...parents, value]);
    if (typeof value === "string") {
      return isSecret ? this.#placeholderOf(value) : this.hideIn(value);
    }
    if (value instanceof Uint8Array || value instanceof ArrayBuffer) {
      return this.#placeholderOf(new Uint8Array(value).join());
    }
    if (typeof value === "number" && this.#known.has(`${value}`)) {
      return this.#placeholderOf(`${value}`);
    }
    if (value instanceof Words) {
      return new Words(this.hideIn(value.text));
    }
    if (isError(value)) {
      return Object.assign(new Error(this.hideIn(value.message)), { name: value.name });
    }
    if (Array.isArray(value) || value instanceof Set || value instanceof Map) {
      return [...value].map((part, i, parts) =>
        isSecret ? this.#hide(part, true, parents) : inner(part, parts[i - 1]),
      );
    }
    const isPlain = typeof value === "object" && value !== null && Object.getPrototypeOf(value) === Object.prototype;
    return isPlain
      ? Object.fromEntries(Object.entries(value).map(([name, part]) => [this.hideIn(name), inner(part, name)]))
      : value;
  }

  #placeholderOf(secret: string): string {
    return this.#placeholders.getOrInsertComputed(secret, () => `<hidden ${this.#placeholders.size + 1}>`);
  }

  learnRequest({ path, headers, body, fetches }: SavedRequest): void {
    this.#learnFetches(fetches);
    for (const [name, value] of headers) {
      const [scheme = "", credentials = ""] = value.split(" ");
      if (name.toLowerCase() === "cookie") {
        this.learnCookies(value.split(";"));
      } else if (SECRET_NAME.test(name) || /auth|key$/i.test(name)) {
        const password = /^basic$/i.test(scheme)
          ? Buffer.from(credentials, "base64")
              .toString()
              .replace(/^[^:]*:/, "")
          : "";
        this.#learn(value, credentials, password);
      }
    }
    this.#learnFields([...new URLSearchParams(path.replace(/^[^?]*/, "")), ...fieldsOf(body)]);
  }

  #learnFetches(fetches: Recording["fetches"]): void {
    for (const { url, body } of fetches) {
      this.#learnFields([...new URL(url).searchParams, ...fieldsOf(body)]);
    }
  }

  #learnFields(fields: readonly (readonly [string, string])[]): void {
    this.#learn(
      ...fields.flatMap(([name, value]) =>
        SECRET_NAME.test(name) ? [value, encodeURIComponent(value.toWellFormed())] : [],
      ),
    );
  }

  #learn(...secrets: readonly string[]): void {
    for (const secret of secrets.filter(Boolean)) {
      this.#known.add(secret);
    }
  }
}

/** Whatever its content type says: applications often parse a body without looking at that. */
function fieldsOf(base64: string | null): readonly (readonly [string, string])[] {
  const text = Buffer.from(base64 ?? "", "base64").toString();
  const fields: (readonly [string, string])[] = [];
  try {
    JSON.parse(text, (name, value) => {
      fields.push(...(typeof value === "string" || typeof value === "number" ? [[name, `${value}`] as const] : []));
      return value;
    });
    return fields;
  } catch {
    const parts = [...text.matchAll(MULTIPART_FIELD)].map(([, name = "", value = ""]) => [name, value] as const);
    return parts.length > 0 ? parts : [...new URLSearchParams(text)];
  }
}
