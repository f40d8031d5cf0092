// Opens a channel: TLS, the expected certificate name, and the token for its calls.
import { isIP } from "node:net";
import { checkServerIdentity, type PeerCertificate } from "node:tls";
import {
  type ChannelCredentials,
  type ChannelOptions,
  type ClientOptions,
  credentials,
  InterceptingCall,
  type Interceptor,
} from "@grpc/grpc-js";
import { hasPeerName } from "@kvorum/access";
import { type ClientAccess, secureContextOf } from "./client/client-access.ts";
import { CHANNEL_OPTIONS } from "./grpc-call.ts";
import { grpcTargetOf } from "./grpc-resolver.ts";
import { AUTHORIZATION_KEY } from "./metadata-keys.ts";

export interface DialOptions extends ClientAccess {
  /** The name that the server's certificate must contain. Default: the host of the address. */
  readonly peerName?: string;
  readonly channel?: ChannelOptions;
}

type Service<Client> = new (address: string, credentials: ChannelCredentials, options: ClientOptions) => Client;

/**
 * TLS forbids an IP address in SNI, which grpc-js would send. This placeholder is sent instead, and is neither resolved
 * nor verified.
 */
const NAMELESS = { "grpc.ssl_target_name_override": "kvorum.invalid" };

/**
 * Connects at the first call.
 * @param address host:port
 * @throws KvorumError invalid_argument — a certificate or key that cannot be used
 */
export function dial<Client>(
  service: Service<Client>,
  address: string,
  { accessToken, tls, peerName, channel }: DialOptions,
): Client {
  const options = {
    ...CHANNEL_OPTIONS,
    ...channel,
    interceptors: accessToken === undefined ? [] : [showing(accessToken)],
  };
  if (tls === undefined) {
    return new service(grpcTargetOf(address), credentials.createInsecure(), options);
  }
  const host = address.replace(/:\d+$/, "").replace(/^\[|\]$/g, "");
  const secure = credentials.createFromSecureContext(secureContextOf(tls), {
    checkServerIdentity: (_, shown) =>
      peerName === undefined ? checkServerIdentity(host, shown) : checkPeer(peerName, shown),
  });
  return new service(grpcTargetOf(address), secure, isIP(host) === 0 ? options : { ...options, ...NAMELESS });
}

function checkPeer(name: string, { subjectaltname }: PeerCertificate): Error | undefined {
  return hasPeerName(subjectaltname, name)
    ? undefined
    : new Error(`the certificate must name ${name}, found ${subjectaltname}`);
}

/** Avoids call credentials, which gRPC sends only over TLS: a cluster on loopback may use tokens without TLS. */
function showing(token: string): Interceptor {
  return (options, nextCall) =>
    new InterceptingCall(nextCall(options), {
      start: (metadata, listener, next) => {
        metadata.set(AUTHORIZATION_KEY, `Bearer ${token}`);
        next(metadata, listener);
      },
    });
}
