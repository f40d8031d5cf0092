// Deno's permissions. Using one that was not granted prompts in the terminal, or throws.

export interface Permission {
  readonly name: "env" | "ffi" | "net" | "read" | "run" | "write";
  readonly host?: string;
  readonly path?: string;
  readonly variable?: string;
}

interface DenoApi {
  readonly permissions: { querySync(permission: Permission): { readonly state: string } };
}

/** Never prompts. Always true in other runtimes, where an application may define its own `Deno`. */
export function isPermitted(permission: Permission): boolean {
  const deno: DenoApi | undefined = globalThis.process?.versions?.deno ? Reflect.get(globalThis, "Deno") : undefined;
  return deno === undefined || deno.permissions.querySync(permission).state === "granted";
}
