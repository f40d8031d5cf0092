// A certificate authority for development: ECDSA on P-256, which every client supports.
import "reflect-metadata";
import { createPrivateKey, KeyObject, randomBytes } from "node:crypto";
import { isIP } from "node:net";
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  KeyUsageFlags,
  KeyUsagesExtension,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  X509Certificate,
  X509CertificateGenerator,
} from "@peculiar/x509";
import { CA_VALID_MS } from "../../limits.ts";

/** Certificates are backdated by this much, in ms, since another host's clock may be behind. */
const CERTIFICATE_BACKDATED_MS: number = 60 * 60 * 1000;

/** PEM. */
export interface Certified {
  readonly cert: string;
  readonly key: string;
}

export interface Subject {
  readonly name: string;
  readonly expiresAt: Date;
  /** The names by which peers and clients verify it; null for a client certificate. */
  readonly datacenter: { readonly peerName: string; readonly hosts: readonly string[] } | null;
}

const ALGORITHM = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };

export async function createCa(): Promise<Certified> {
  const keys = await createKeys();
  const certificate = await X509CertificateGenerator.createSelfSigned({
    // Unique, since two CAs are trusted together during a rotation.
    name: [{ CN: [`kvorum development CA ${randomBytes(4).toString("hex")}`] }],
    notBefore: new Date(Date.now() - CERTIFICATE_BACKDATED_MS),
    notAfter: new Date(Date.now() + CA_VALID_MS),
    keys,
    signingAlgorithm: ALGORITHM,
    extensions: [
      new BasicConstraintsExtension(true, 0, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign, true),
      await SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return pemOf(certificate, keys);
}

/** With a new key. */
export async function certify(ca: Certified, { name, expiresAt, datacenter }: Subject): Promise<Certified> {
  const issuer = new X509Certificate(ca.cert);
  const issuerKey = createPrivateKey(ca.key).export({ type: "pkcs8", format: "der" });
  const keys = await createKeys();
  const { clientAuth, serverAuth } = ExtendedKeyUsage;
  const certificate = await X509CertificateGenerator.create({
    subject: [{ CN: [name] }],
    issuer: issuer.subjectName,
    notBefore: new Date(Date.now() - CERTIFICATE_BACKDATED_MS),
    notAfter: expiresAt,
    publicKey: keys.publicKey,
    signingKey: await crypto.subtle.importKey("pkcs8", issuerKey, ALGORITHM, false, ["sign"]),
    signingAlgorithm: ALGORITHM,
    extensions: [
      new BasicConstraintsExtension(false, undefined, true),
      new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
      new ExtendedKeyUsageExtension(datacenter === null ? [clientAuth] : [serverAuth, clientAuth]),
      await AuthorityKeyIdentifierExtension.create(issuer.publicKey),
      ...(datacenter === null ? [] : [namesOf(datacenter)]),
    ],
  });
  return pemOf(certificate, keys);
}

function namesOf({ peerName, hosts }: NonNullable<Subject["datacenter"]>): SubjectAlternativeNameExtension {
  const hostNames = hosts.map((value) => ({ type: isIP(value) === 0 ? "dns" : "ip", value }) as const);
  return new SubjectAlternativeNameExtension([{ type: "url", value: peerName }, ...hostNames]);
}

function createKeys(): Promise<CryptoKeyPair> {
  return crypto.subtle.generateKey(ALGORITHM, true, ["sign", "verify"]);
}

function pemOf(certificate: X509Certificate, { privateKey }: CryptoKeyPair): Certified {
  const key = KeyObject.from(privateKey).export({ type: "pkcs8", format: "pem" });
  return { cert: `${certificate.toString("pem")}\n`, key: key.toString() };
}
