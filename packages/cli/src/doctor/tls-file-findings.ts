// On a node's host: whether the TLS files that its environment names pass the checks of a start.
import { resolve } from "node:path";
import { checkTlsFiles, peerName } from "@kvorum/access";
import { KvorumError } from "@kvorum/base";
import type { Finding } from "./checks.ts";

/** None unless all three files are named. */
export async function tlsFileFindings(folder: string, environment: NodeJS.ProcessEnv): Promise<readonly Finding[]> {
  const { KVORUM_TLS_CERT: cert, KVORUM_TLS_KEY: key, KVORUM_TLS_CA: ca } = environment;
  const { KVORUM_CLUSTER: cluster, KVORUM_DATACENTER: datacenter } = environment;
  if (!cert || !key || !ca) {
    return [];
  }
  const name = "TLS files";
  const files = { cert: resolve(folder, cert), key: resolve(folder, key), ca: resolve(folder, ca) };
  try {
    const expiresAt = await checkTlsFiles(files, cluster && datacenter ? peerName({ cluster, datacenter }) : null);
    return [
      {
        name,
        verdict: "good",
        detail: `pass a mutual handshake, valid until ${expiresAt.toISOString()}`,
        remedy: null,
      },
    ];
  } catch (error) {
    const { message, remedy } = KvorumError.from(error);
    return [{ name, verdict: "bad", detail: message, remedy }];
  }
}
