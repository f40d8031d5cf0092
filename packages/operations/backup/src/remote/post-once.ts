// One HTTP request to a KV Connect server, with a timeout and a limit on the response. It follows no redirect.
import { codeOf } from "@kvorum/base";
import { LinkedAbortController } from "@kvorum/runtime";
import { REMOTE_RESPONSE_BYTES_MAX } from "../limits.ts";

export interface Post {
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

export interface Answer {
  readonly kind: "answer";
  readonly status: number;
  readonly headers: Headers;
  readonly body: Buffer;
}

export interface NoAnswer {
  readonly kind: "none";
  readonly problem: string;
  /** A connection broke or stalled. Otherwise the name, the port, the certificate or the protocol may be wrong. */
  readonly isCut: boolean;
}

const CUT_CODES = ["ECONNRESET", "EPIPE", "ETIMEDOUT", "EAI_AGAIN", "UND_ERR_SOCKET", "UND_ERR_CONNECT_TIMEOUT"];

/** @throws the signal's reason */
export async function postOnce({ url, headers, body, timeoutMs, signal }: Post): Promise<Answer | NoAnswer> {
  const controller = new LinkedAbortController(signal);
  const timer = setTimeout(() => controller.abort(), timeoutMs);
  let hasResponded = false;
  try {
    const request = { method: "POST", headers, body: Buffer.from(body), redirect: "manual" } as const;
    const response = await fetch(url, { ...request, signal: controller.signal });
    hasResponded = true;
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    for await (const chunk of response.body ?? []) {
      bytes += chunk.length;
      if (bytes > REMOTE_RESPONSE_BYTES_MAX) {
        return { kind: "none", problem: `its response exceeds ${REMOTE_RESPONSE_BYTES_MAX} bytes`, isCut: false };
      }
      chunks.push(chunk);
    }
    return { kind: "answer", status: response.status, headers: response.headers, body: Buffer.concat(chunks) };
  } catch (error) {
    signal.throwIfAborted();
    if (controller.signal.aborted) {
      return { kind: "none", problem: `no complete response within the --timeout of ${timeoutMs} ms`, isCut: true };
    }
    const cause = rootCauseOf(error);
    const code = String(codeOf(cause));
    const problem = (cause instanceof Error && cause.message.trim()) || code;
    return { kind: "none", problem, isCut: hasResponded || CUT_CODES.includes(code) };
  } finally {
    clearTimeout(timer);
    controller.unlink();
  }
}

/** The message of fetch itself is only "fetch failed", and a proxy's refusal is two causes below it. */
function rootCauseOf(error: unknown): unknown {
  return error instanceof Error && error.cause instanceof Error ? rootCauseOf(error.cause) : error;
}
