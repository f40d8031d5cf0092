// Opens a channel: TLS, the expected certificate name, and the token for its calls.
import { isIP } from "node:net";
import { checkServerIdentity, type PeerCertificate } from "node:tls";
import {
  type ChannelCredentials,
  type ChannelOptions,
  type ClientOptions,
  credentials,
  experimental,
  InterceptingCall,
  type Interceptor,
} from "@grpc/grpc-js";
import { hasPeerName } from "@kvorum/access";
import { assert } from "@kvorum/base";
import { type ClientAccess, secureContextOf } from "./client/client-access.ts";
import { lookUpHost } from "./client/host-lookup.ts";
import { CHANNEL_OPTIONS } from "./grpc-call.ts";
import { AUTHORIZATION_KEY } from "./metadata-keys.ts";

const SCHEME = "kvorum-dns";

class HostResolver implements experimental.Resolver {
  readonly #resolver: experimental.Resolver;

  static getDefaultAuthority({ path }: experimental.GrpcUri): string {
    return path;
  }

  constructor({ path }: experimental.GrpcUri, listener: experimental.ResolverListener, options: ChannelOptions) {
    this.#resolver = experimental.createResolver({ scheme: "dns", path }, listener, options);
    assert(Reflect.has(this.#resolver, "lookup"), "grpc-js resolves a name in the method lookup");
    const port = Reflect.get(this.#resolver, "port");
    Reflect.set(this.#resolver, "lookup", async (host: string) =>
      (await lookUpHost(host)).map(({ address }) => ({ host: address, port })),
    );
  }

  updateResolution(): void {
    this.#resolver.updateResolution();
  }

  destroy(): void {
    this.#resolver.destroy();
  }
}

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

/**
 * grpc-js's DNS resolver with the lookups of host-lookup.ts. It has a scheme of its own, so other channels of the
 * process are unaffected.
 * The target of a channel to host:port.
 */
function grpcTargetOf(address: string): string {
  experimental.registerResolver(SCHEME, HostResolver);
  return `${SCHEME}:${address}`;
}
