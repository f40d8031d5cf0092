// Writes the directory of `kvorum cert`. An existing CA and root token are kept, so rerunning it renews the
// certificates.
import { createPrivateKey, X509Certificate } from "node:crypto";
import { existsSync } from "node:fs";
import { chmod } from "node:fs/promises";
import { isIP } from "node:net";
import { join } from "node:path";
import { createToken, peerName, readPemFile } from "@kvorum/access";
import { KvorumError } from "@kvorum/base";
import { requireOutputDirectory, writeFileAtomic } from "@kvorum/runtime/files";
import { ignorePatternInGit } from "@kvorum/storage";
import { type Certified, certify, createCa } from "./certificate-authority.ts";

export interface SecretsPlan {
  readonly directory: string;
  readonly cluster: string;
  readonly datacenters: readonly string[];
  /** Each DATACENTER=HOST, or a HOST of all, in which {datacenter} stands for the name. */
  readonly hosts: readonly string[];
  readonly expiresAt: Date;
}

export interface WrittenSecrets {
  readonly isCaNew: boolean;
  readonly datacenters: readonly { readonly datacenter: string; readonly hosts: readonly string[] }[];
}

/** For port forwardings and health checks. */
const LOOPBACK = ["localhost", "127.0.0.1", "::1"];
const HOST_NAME = /^(?:\*\.)?[a-z0-9-]+(?:\.[a-z0-9-]+)*$/i;
const READ_BY_ALL = 0o644;

/** @throws KvorumError invalid_argument — an invalid host, or an unusable directory; nothing was written */
export async function writeSecrets(plan: SecretsPlan): Promise<WrittenSecrets> {
  const { directory, cluster, expiresAt } = plan;
  const datacenters = plan.datacenters.map((datacenter) => ({ datacenter, hosts: hostsOf(datacenter, plan) }));
  requireOutputDirectory(directory);
  // By pattern, since users save further tokens here, and old keys in subdirectories.
  for (const pattern of ["*.key", "*.token"]) {
    ignorePatternInGit(directory, pattern);
  }
  const isCaNew = !["ca.crt", "ca.key"].some((file) => existsSync(join(directory, file)));
  if (isCaNew) {
    await writePair(join(directory, "ca"), await createCa());
  }
  const ca = readCa(directory);
  for (const { datacenter: name, hosts } of datacenters) {
    const datacenter = { peerName: peerName({ cluster, datacenter: name }), hosts };
    await writePair(join(directory, name), await certify(ca, { name, expiresAt, datacenter }));
  }
  await writePair(join(directory, "client"), await certify(ca, { name: "client", expiresAt, datacenter: null }));
  const tokenFile = join(directory, "root.token");
  if (!existsSync(tokenFile)) {
    await writeFileAtomic(tokenFile, `${createToken("root")}\n`);
  }
  return { isCaNew, datacenters };
}

function hostsOf(datacenter: string, { hosts, datacenters }: SecretsPlan): readonly string[] {
  if (datacenter === "ca" || datacenter === "client") {
    throw new KvorumError(
      "invalid_argument",
      `a datacenter cannot be named ${datacenter} here: ${datacenter}.key is a reserved file name`,
    );
  }
  const given = hosts.flatMap((text) => {
    const equalsAt = text.indexOf("=");
    const owner = equalsAt < 0 ? datacenter : text.slice(0, equalsAt);
    const host = text.slice(equalsAt + 1).replaceAll("{datacenter}", datacenter);
    if (!datacenters.includes(owner)) {
      throw new KvorumError("invalid_argument", `--host ${text}: the topology has ${datacenters.join(", ")}`);
    }
    if (isIP(host) === 0 && !HOST_NAME.test(host)) {
      throw new KvorumError(
        "invalid_argument",
        `--host ${text}: expected a host name or an IP address, without scheme or port`,
      );
    }
    return owner === datacenter ? [host] : [];
  });
  return [...new Set([datacenter, ...given, ...LOOPBACK])];
}

function readCa(directory: string): Certified {
  const ca = { cert: readPemFile(join(directory, "ca.crt")), key: readPemFile(join(directory, "ca.key")) };
  if (!canSign(ca)) {
    throw new KvorumError(
      "invalid_argument",
      `ca.crt and ca.key in ${directory} are not a CA created by kvorum cert: choose another directory`,
    );
  }
  return ca;
}

function canSign({ cert, key }: Certified): boolean {
  try {
    const privateKey = createPrivateKey(key);
    return (
      privateKey.asymmetricKeyDetails?.namedCurve === "prime256v1" &&
      new X509Certificate(cert).checkPrivateKey(privateKey)
    );
  } catch {
    return false;
  }
}

async function writePair(stem: string, { cert, key }: Certified): Promise<void> {
  await writeFileAtomic(`${stem}.key`, key);
  await writeFileAtomic(`${stem}.crt`, cert);
  await chmod(`${stem}.crt`, READ_BY_ALL);
}
