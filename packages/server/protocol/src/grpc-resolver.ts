// grpc-js's DNS resolver with the lookups of host-lookup.ts. It has a scheme of its own, so other channels of the process are unaffected.
import { type ChannelOptions, experimental } from "@grpc/grpc-js";
import { assert } from "@kvorum/base";
import { lookUpHost } from "./client/host-lookup.ts";

const SCHEME = "kvorum-dns";

/** The target of a channel to host:port. */
export function grpcTargetOf(address: string): string {
  experimental.registerResolver(SCHEME, HostResolver);
  return `${SCHEME}:${address}`;
}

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
