// Loads the preload into Deno's web workers, which do not inherit it. They start from a wrapper module, and get their location back.
import { pathToFileURL } from "node:url";
import { isPermitted, mapArguments, replaceProperty } from "./deno-api.ts";

/** Symbol.for() of this is a global with the URL of a wrapped worker. */
const WORKER_URL = "kvorum.workerUrl";

export function patchDenoWorker(preloadPath: string): void {
  mapArguments(globalThis, "Worker", ([specifier, options]) => {
    // A worker that may not read the preload starts unchanged. Deno then refuses to open a local database in it.
    const canLoad =
      String(specifier).startsWith("file:") &&
      (Object(options).deno?.permissions ?? "inherit") === "inherit" &&
      isPermitted({ name: "read", path: preloadPath });
    if (!canLoad) {
      return [specifier, options];
    }
    const setUrl = moduleOf(`globalThis[Symbol.for("${WORKER_URL}")] = ${JSON.stringify(specifier)};`);
    const imports = [setUrl, pathToFileURL(preloadPath), specifier].map((url) => `import ${JSON.stringify(url)};`);
    return [moduleOf(imports.join("")), options];
  });
  const ownUrl: string | undefined = Reflect.get(globalThis, Symbol.for(WORKER_URL));
  if (ownUrl !== undefined) {
    replaceProperty(globalThis, "location", new URL(ownUrl));
    for (const name of ["fetch", "Request", "Worker"]) {
      mapArguments(globalThis, name, ([url, ...rest]) => [
        typeof url === "string" ? (URL.parse(url, ownUrl)?.href ?? url) : url,
        ...rest,
      ]);
    }
  }
}

function moduleOf(source: string): string {
  return `data:text/javascript,${encodeURIComponent(source)}`;
}
