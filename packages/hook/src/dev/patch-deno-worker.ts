// Loads the preload into Deno's web workers, which do not inherit it.
import { pathToFileURL } from "node:url";
import { isPermitted, replaceProperty } from "./deno-api.ts";

type WorkerClass = new (
  specifier: string | URL,
  options?: { readonly type?: "module"; readonly deno?: { readonly permissions?: unknown } },
) => object;

export function patchDenoWorker(preloadPath: string): void {
  const Native: WorkerClass = Reflect.get(globalThis, "Worker");

  class Worker extends Native {
    constructor(...[specifier, options]: ConstructorParameters<WorkerClass>) {
      // A worker that may not read the preload starts unchanged. Deno then refuses to open a local database in it.
      const canLoad =
        String(specifier).startsWith("file:") &&
        (options?.deno?.permissions ?? "inherit") === "inherit" &&
        isPermitted({ name: "read", path: preloadPath });
      const source = [pathToFileURL(preloadPath), specifier].map((url) => `import ${JSON.stringify(url)};`).join("");
      super(canLoad ? `data:text/javascript,${encodeURIComponent(source)}` : specifier, options);
    }
  }

  replaceProperty(globalThis, "Worker", Worker);
}
