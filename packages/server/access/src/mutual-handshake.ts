// An in-memory mutual TLS handshake of a node with itself. Besides a signature, OpenSSL requires a chain up to a
// self-signed root, the validity of every certificate in it, and both server and client key usages. Only a handshake
// checks all of these.
import { duplexPair } from "node:stream";
import { connect, createServer, type DetailedPeerCertificate, type TLSSocket } from "node:tls";

/**
 * @param pem the certificate, key and CAs that both ends use
 * @returns when the verified chain expires, in ms since 1970
 * @throws Error — one end rejected the other's certificate; the message names the end and the reason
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

/** The earliest expiry of any certificate in the chain, in ms since 1970. */
export function expiryOfChain(leaf: DetailedPeerCertificate): number {
  const chain = new Set([leaf]);
  for (const certificate of chain) {
    chain.add(certificate.issuerCertificate ?? certificate);
  }
  return Math.min(...[...chain].map((certificate) => Date.parse(certificate.valid_to)));
}
