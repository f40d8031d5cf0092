// TLS for the gRPC port, shared by peers and clients. The handshake requests a certificate but never rejects a caller;
// the gate does, with an explanatory status.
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
