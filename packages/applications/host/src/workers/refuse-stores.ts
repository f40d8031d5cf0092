// Makes a worker refuse every store outside its own memory. A tool redirects the stores of one thread, so a worker would get the real ones.
// Opening succeeds, and every operation fails: a worker may import a module that opens a store which it never uses.

export interface StoreRules {
  /** Whether kvorum's openKv may connect to the address of a cluster. */
  readonly allowsAddresses: boolean;
}

/** Runs in the worker as text, so it can use nothing else of this module. */
// biome-ignore lint/complexity/noExcessiveLinesPerFunction: its helpers must be part of its text
export function refuseStores({ allowsAddresses }: StoreRules): void {
  type Call = (...values: unknown[]) => unknown;
  const scope = Object(globalThis);
  const describe = (store: unknown): string => {
    // Credentials do not belong in a report.
    const name = store ? JSON.stringify(String(store).replace(/[^/]*@|\?.*/g, "")) : "the default store";
    return (
      `a Worker cannot use ${name} in a script, since it would get the real store and not the run's cluster. ` +
      "Make the KV calls in the main thread, and exchange their data with postMessage()"
    );
  };
  const refuse = (store: unknown): never => {
    throw Object.assign(new Error(describe(store)), { code: "invalid_argument" });
  };
  const wrap = (target: Record<string, Call>, name: string, around: (real: Call, values: unknown[]) => unknown) => {
    const apply = (real: Call, self: unknown, values: unknown[]) => around(real.bind(self), values);
    const original = target[name];
    if (typeof original === "function") {
      const value = new Proxy(original, { apply });
      Object.defineProperty(target, name, { value, writable: true, configurable: true });
    }
  };

  wrap(scope.Deno ?? {}, "openKv", async (real, [path]) => {
    const kv = Object(await real(":memory:"));
    if (path !== ":memory:") {
      for (const name of ["atomic", "list", "watch"]) {
        wrap(kv, name, () => refuse(path));
      }
      for (const name of ["get", "getMany", "set", "delete", "enqueue", "listenQueue"]) {
        wrap(kv, name, async () => refuse(path));
      }
    }
    return kv;
  });

  // The globals of the SDK's store-redirect.ts, which kvorum/register passes through too. No later import may replace them.
  const openRefusing = async (store: unknown): Promise<object> => {
    const submit = async () => ({ kind: "failed", code: "invalid_argument", message: describe(store), leader: null });
    return { submitter: { clientId: "worker", connectedDatacenter: null, submit, close: () => {} } };
  };
  const redirects = {
    storeRedirect: (store?: { readonly kind: string; readonly directory?: string }) =>
      store?.kind === "memory" ? undefined : openRefusing(store?.directory),
    addressRedirect: (address: string) =>
      allowsAddresses && !/^https?:/i.test(address) ? undefined : openRefusing(address),
  };
  for (const [name, redirect] of Object.entries(redirects)) {
    Object.defineProperty(scope, Symbol.for(`kvorum.${name}`), { get: () => redirect, set: () => {} });
  }

  // Without Deno.openKv, @deno/kv opens a file through its addon, and a URL with the first request of KV Connect.
  // A module hook would slow down every import, and miss a bundled copy of the package.
  const guardAddon = (addon: Record<string, Call>): void => {
    const pathsById = new Map<unknown, unknown>();
    wrap(addon, "open", (open, [path, isInMemory, ...rest]) => {
      const isAllowed = path === ":memory:" || isInMemory;
      const id = open(isAllowed ? path : ":memory:", isInMemory, ...rest);
      isAllowed ? pathsById.delete(id) : pathsById.set(id, path);
      return id;
    });
    for (const name of ["snapshotRead", "atomicWrite", "dequeueNextMessage", "startWatch"]) {
      wrap(addon, name, (real, values) =>
        pathsById.has(values[0]) ? refuse(pathsById.get(values[0])) : real(...values),
      );
    }
  };
  wrap(Object(process.getBuiltinModule("node:module"))._extensions, ".node", (real, [module, file]) => {
    const result = real(module, file);
    if (/deno-kv-napi[^\\/]*$/.test(String(file))) {
      guardAddon(Object(module).exports);
    }
    return result;
  });

  // The handshake is answered here, with an endpoint whose requests are refused before they are sent.
  const urlsByEndpoint = new Map<string, unknown>();
  const answerHandshake = (url: unknown, body: string): Response => {
    const endpoint = `http://kvorum.invalid/${urlsByEndpoint.size}`;
    urlsByEndpoint.set(endpoint, url);
    const metadata = {
      version: Math.max(...JSON.parse(body).supportedVersions),
      databaseId: "00000000-0000-0000-0000-000000000000",
      endpoints: [{ url: endpoint, consistency: "strong" }],
      token: "none",
      expiresAt: "9999-01-01T00:00:00Z",
    };
    return Object.defineProperty(scope.Response.json(metadata), "url", { value: endpoint });
  };
  wrap(scope, "fetch", async (real, values) => {
    const [url, { body }] = [values[0], Object(values[1])];
    if (typeof body === "string" && body.startsWith('{"supportedVersions":')) {
      return answerHandshake(url, body);
    }
    const store = typeof url === "string" ? urlsByEndpoint.get(url.slice(0, url.lastIndexOf("/"))) : undefined;
    return store === undefined ? await real(...values) : refuse(store);
  });
}
