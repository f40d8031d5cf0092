// TLS of the gRPC port, which peers and clients share. Every caller is asked for a certificate and none is turned away in the handshake:
// the gate does that, with a status that says why.
import { ServerCredentials } from "@grpc/grpc-js";
import type { ServerTls } from "@kvorum/access";

export class ReplaceableCredentials extends ServerCredentials {
  constructor({ certificates }: ServerTls) {
    super({ requestCert: true, rejectUnauthorized: false }, certificates.current);
    certificates.onReplaced(() => this.updateSecureContextOptions(certificates.current));
  }

  override _equals(other: ServerCredentials): boolean {
    return other === this;
  }
}
