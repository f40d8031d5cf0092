// Makes a worker refuse every store outside its own memory. A tool redirects the stores of one thread, so a worker would get the real ones.

export interface StoreRules {
  /** Whether kvorum's openKv may connect to the address of a cluster. */
  readonly allowsAddresses: boolean;
}

/** Runs in the worker as text, so it can use nothing else of this module. */
export function refuseStores({ allowsAddresses }: StoreRules): void {
  type Call = (...values: unknown[]) => unknown;
  const scope = Object(globalThis);
  const refuse = (store: unknown): never => {
    // Credentials do not belong in a report.
    const name = store ? JSON.stringify(String(store).replace(/[^/]*@|\?.*/g, "")) : "the default store";
    const message =
      `a Worker cannot open ${name} in a script, since it would get the real store and not the run's cluster. ` +
      "Make the KV calls in the main thread, and exchange their data with postMessage()";
    throw Object.assign(new Error(message), { code: "invalid_argument" });
  };
  const wrap = (target: Record<string, Call>, name: string, around: (real: Call, values: unknown[]) => unknown) => {
    const apply = (real: Call, self: unknown, values: unknown[]) => around(real.bind(self), values);
    const original = target[name];
    if (typeof original === "function") {
      const value = new Proxy(original, { apply });
      Object.defineProperty(target, name, { value, writable: true, configurable: true });
    }
  };

  wrap(scope.Deno ?? {}, "openKv", async (real, [path]) => (path === ":memory:" ? await real(path) : refuse(path)));

  // The globals of the SDK's store-redirect.ts, which kvorum/register passes through too. No later import may replace them.
  const redirects = {
    storeRedirect: (store?: { readonly kind: string; readonly directory?: string }) =>
      store?.kind === "memory" ? undefined : refuse(store?.directory),
    addressRedirect: (address: string) => (allowsAddresses && !/^https?:/i.test(address) ? undefined : refuse(address)),
  };
  for (const [name, redirect] of Object.entries(redirects)) {
    Object.defineProperty(scope, Symbol.for(`kvorum.${name}`), { get: () => redirect, set: () => {} });
  }

  // Without Deno.openKv, @deno/kv opens a file through its addon, and a URL with the first request of KV Connect.
  // A module hook would slow down every import, and miss a bundled copy of the package.
  wrap(Object(process.getBuiltinModule("node:module"))._extensions, ".node", (real, [module, file]) => {
    const result = real(module, file);
    if (/deno-kv-napi[^\\/]*$/.test(String(file))) {
      wrap(Object(module).exports, "open", (open, [path, isInMemory, ...rest]) =>
        path === ":memory:" || isInMemory ? open(path, isInMemory, ...rest) : refuse(path),
      );
    }
    return result;
  });
  wrap(scope, "fetch", async (real, values) => {
    const { body } = Object(values[1]);
    const isHandshake = typeof body === "string" && body.startsWith('{"supportedVersions":');
    return isHandshake ? refuse(values[0]) : await real(...values);
  });
}
