// A mutual TLS handshake of a node with itself, in memory. OpenSSL wants more of a certificate than a signature: a chain up to a
// self-signed root, validity of every link, and the key usages of both a server and a client. Only a handshake checks all of it.
import { duplexPair } from "node:stream";
import { connect, createServer, type DetailedPeerCertificate, type TLSSocket } from "node:tls";

/**
 * @param pem what both ends present and trust
 * @returns when the verified chain expires, in ms since 1970
 * @throws Error — an end rejected the other's certificate; says which, and why
 */
export async function performMutualHandshake(pem: {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
}): Promise<number> {
  const [clientEnd, serverEnd] = duplexPair();
  const options = { ...pem, rejectUnauthorized: false };
  const server = createServer({ ...options, requestCert: true });
  const client = connect({ ...options, socket: clientEnd, checkServerIdentity: () => undefined });
  try {
    const accepted = await new Promise<TLSSocket>((resolve, reject) => {
      client.on("error", reject);
      server.on("tlsClientError", reject).on("secureConnection", (socket) => resolve(socket.on("error", reject)));
      server.emit("connection", serverEnd);
    });
    if (!client.authorized) {
      throw new Error(`as a server certificate: ${client.authorizationError}`);
    }
    if (!accepted.authorized) {
      throw new Error(`as a client certificate: ${accepted.authorizationError}`);
    }
    return expiryOfChain(client.getPeerCertificate(true));
  } finally {
    client.destroy();
    serverEnd.destroy();
  }
}

/** A chain is valid until its first certificate expires. In ms since 1970. */
export function expiryOfChain(leaf: DetailedPeerCertificate): number {
  const chain = new Set([leaf]);
  for (const certificate of chain) {
    chain.add(certificate.issuerCertificate ?? certificate);
  }
  return Math.min(...[...chain].map((certificate) => Date.parse(certificate.valid_to)));
}
