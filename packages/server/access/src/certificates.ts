// A datacenter's certificate, key and trusted CAs, loaded from files that may be replaced at run time. Files that do
// not match, as in the middle of a rotation, or that fail a mutual handshake, are ignored.
import { createPrivateKey, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { createSecureContext } from "node:tls";
import { decodeText, KvorumError } from "@kvorum/base";
import { performMutualHandshake } from "./mutual-handshake.ts";
import { hasPeerName } from "./peer-name.ts";

/**
 * TLS file polling interval, in ms. The files are not watched, because Kubernetes and others swap a directory symlink.
 */
const CERTIFICATE_LOOK_INTERVAL_MS = 2_000;

/** Paths or PEM contents. `cert` may include intermediates, and `ca` may contain several CAs. */
export interface TlsParts {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
}

/** `isTrustChanged`: existing connections were verified against different CAs. */
export type OnReplaced = (change: { readonly isTrustChanged: boolean }) => void;

export interface CertificatesOptions {
  readonly files: TlsParts;
  /** The name that the certificate must contain (peer-name.ts). */
  readonly name: string;
  /** Called when the changed files are unusable, once per reason. */
  readonly onUnfit: (reason: string) => void;
}

/** TLS options for a listener. */
export interface ServerTls {
  readonly certificates: Pick<Certificates, "current" | "onReplaced">;
  /** Clients must present a certificate, as peers always do. */
  readonly wantsClientCertificates: boolean;
}

export const NO_CERTIFICATE =
  "a certificate signed by this cluster's CA is required: none was presented, or it is expired or signed by another CA";

const PEM_CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

interface CheckedParts {
  readonly parts: TlsParts;
  readonly expiresAt: Date;
}

export class Certificates implements Disposable {
  readonly #options: CertificatesOptions;
  readonly #listeners: OnReplaced[] = [];
  readonly #timer: NodeJS.Timeout;
  #current: CheckedParts;
  #rejection: string | null = null;
  #isReloading = false;

  /** @throws KvorumError invalid_config — a file cannot be read, or peers would reject the certificate */
  static async open(options: CertificatesOptions): Promise<Certificates> {
    return new Certificates(options, await checkParts(readParts(options.files), options));
  }

  private constructor(options: CertificatesOptions, current: CheckedParts) {
    this.#options = options;
    this.#current = current;
    this.#timer = setInterval(() => void this.reload(), CERTIFICATE_LOOK_INTERVAL_MS).unref();
  }

  get current(): TlsParts {
    return this.#current.parts;
  }

  /** The earliest expiry in the chain, the CA included. */
  get expiresAt(): Date {
    return this.#current.expiresAt;
  }

  /** Why the files on disk were rejected, which would also make a restart fail; null if they are in use. */
  get rejection(): string | null {
    return this.#rejection;
  }

  onReplaced(listener: OnReplaced): void {
    this.#listeners.push(listener);
  }

  /** Reloads the files, and uses them if they have changed and are valid. */
  async reload(): Promise<void> {
    if (this.#isReloading) {
      return;
    }
    this.#isReloading = true;
    const next = await this.#findReplacement();
    this.#isReloading = false;
    if (next !== null) {
      const isTrustChanged = next.parts.ca !== this.current.ca;
      this.#current = next;
      for (const listener of this.#listeners) {
        listener({ isTrustChanged });
      }
    }
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }

  async #findReplacement(): Promise<CheckedParts | null> {
    const { cert, key, ca } = this.current;
    try {
      const found = readParts(this.#options.files);
      const isSame = found.cert === cert && found.key === key && found.ca === ca;
      const next = isSame ? null : await checkParts(found, this.#options);
      this.#rejection = null;
      return next;
    } catch (error) {
      const { message } = KvorumError.from(error);
      if (message !== this.#rejection) {
        this.#rejection = message;
        this.#options.onUnfit(message);
      }
      return null;
    }
  }
}

/**
 * Validates the files as a node does at startup.
 * @param name the name that the certificate must contain; null: not checked
 * @returns when the chain expires
 * @throws KvorumError invalid_config
 */
export async function checkTlsFiles(files: TlsParts, name: string | null): Promise<Date> {
  return (await checkParts(readParts(files), { files, name })).expiresAt;
}

/** @throws KvorumError invalid_config — the file cannot be read, or is not PEM */
export function readPemFile(path: string): string {
  if (path.includes("-----BEGIN")) {
    refuse("expected the path of a PEM file, found PEM contents");
  }
  const text = attempt(`${path} cannot be read as PEM`, () => decodeText(readFileSync(path), path));
  return text.includes("-----BEGIN") ? text : refuse(`${path} is not a PEM file: it has no -----BEGIN line`);
}

function readParts({ cert, key, ca }: TlsParts): TlsParts {
  return { cert: readPemFile(cert), key: readPemFile(key), ca: readPemFile(ca) };
}

async function checkParts(
  parts: TlsParts,
  { files, name }: { readonly files: TlsParts; readonly name: string | null },
): Promise<CheckedParts> {
  const chain = certificatesIn(parts.cert, files.cert);
  const authorities = certificatesIn(parts.ca, files.ca);
  const [own] = chain;
  const key = attempt(`${files.key} contains no unencrypted private key`, () => createPrivateKey(parts.key));
  if (!own.checkPrivateKey(key)) {
    refuse(`${files.key} is not the key of ${files.cert}`);
  }
  if (name !== null && !hasPeerName(own.subjectAltName, name)) {
    refuse(`${files.cert} must name URI:${name}, found ${own.subjectAltName ?? "no names"}`);
  }
  const now = new Date();
  const validFrom = new Date(own.validFrom);
  const validTo = new Date(own.validTo);
  if (now < validFrom || now > validTo) {
    refuse(`${files.cert} is valid from ${validFrom.toISOString()} to ${validTo.toISOString()}, not now`);
  }
  if (!chain.some((link) => authorities.some(({ publicKey }) => link.verify(publicKey)))) {
    refuse(`${files.cert} is not signed by any CA in ${files.ca}`);
  }
  attempt(`${files.cert} cannot be used`, () => createSecureContext(parts));
  const expiresAtMs = await performMutualHandshake(parts).catch((error: unknown) =>
    refuse(
      `peers that trust ${files.ca} would reject ${files.cert} (${KvorumError.from(error).message}). ` +
        "It needs the usages serverAuth and clientAuth, and a valid chain up to a self-signed root in the CA file",
    ),
  );
  return { parts, expiresAt: new Date(expiresAtMs) };
}

function certificatesIn(pem: string, path: string): readonly [X509Certificate, ...X509Certificate[]] {
  const blocks = pem.match(PEM_CERTIFICATE) ?? [];
  const [first, ...rest] = attempt(`${path} is damaged`, () => blocks.map((block) => new X509Certificate(block)));
  return [first ?? refuse(`${path} contains no certificate`), ...rest];
}

function attempt<T>(failure: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    return refuse(`${failure} (${KvorumError.from(error).message})`);
  }
}

function refuse(message: string): never {
  throw new KvorumError("invalid_config", `TLS: ${message}`, {
    remedy: "check the paths, or create certificates with kvorum cert",
  });
}
