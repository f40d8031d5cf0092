// A client's credentials and trusted CAs, from its options or else its environment.
import { createSecureContext, type SecureContext } from "node:tls";
import { readPemFile } from "@kvorum/access";
import { KvorumError } from "@kvorum/base";

/** Each field is PEM text, or the path of a PEM file. */
export interface ClientTls {
  /** The CAs that sign the cluster's certificates. Default: Node's trust store. */
  readonly ca?: string | undefined;
  /** Used with `key`, for a cluster that requires client certificates. */
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
}

export interface ClientAccess {
  /** The token that authorizes the client. Default: KVORUM_TOKEN. For a KV Connect URL, DENO_KV_ACCESS_TOKEN takes precedence over it. */
  readonly accessToken?: string | undefined;
  /**
   * Enables TLS, as kvorums:// and https:// do. Its fields default to KVORUM_TLS_CA, KVORUM_TLS_CLIENT_CERT and
   * KVORUM_TLS_CLIENT_KEY.
   */
  readonly tls?: ClientTls | undefined;
}

const TOKEN = /^[\x21-\x7e]+$/;

/**
 * Fills in defaults and reads files. Idempotent.
 * @throws KvorumError invalid_argument — a token that is invalid in a header, or a client certificate or key without
 * the other
 * @throws KvorumError invalid_config — a file cannot be read
 */
export function completeAccess(
  given: ClientAccess,
  environment: Readonly<Record<string, string | undefined>>,
): ClientAccess {
  // A token read from a file ends with a newline.
  const accessToken = (given.accessToken ?? environment.KVORUM_TOKEN)?.trim() || undefined;
  if (accessToken !== undefined && !TOKEN.test(accessToken)) {
    throw new KvorumError("invalid_argument", "a token is printable ASCII without spaces, and this one is not");
  }
  if (given.tls === undefined) {
    return { accessToken };
  }
  const ca = pemOf(given.tls.ca ?? environment.KVORUM_TLS_CA);
  const cert = pemOf(given.tls.cert ?? environment.KVORUM_TLS_CLIENT_CERT);
  const key = pemOf(given.tls.key ?? environment.KVORUM_TLS_CLIENT_KEY);
  if ((cert === undefined) !== (key === undefined)) {
    throw new KvorumError("invalid_argument", "TLS: a client needs both a certificate and its key, found only one");
  }
  return { accessToken, tls: { ca, cert, key } };
}

/** @throws KvorumError invalid_argument — a certificate or key that cannot be used */
export function secureContextOf({ ca, cert, key }: ClientTls): SecureContext {
  try {
    return createSecureContext({ ca, cert, key });
  } catch (cause) {
    throw new KvorumError(
      "invalid_argument",
      `TLS: the client's certificate and key cannot be used (${KvorumError.from(cause).message})`,
      { cause },
    );
  }
}

function pemOf(given: string | undefined): string | undefined {
  if (given === undefined || given === "") {
    return undefined;
  }
  return given.includes("-----BEGIN") ? given : readPemFile(given);
}
