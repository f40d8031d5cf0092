// Optional environment variables. Under Deno, reading one without permission prompts or throws.

interface DenoPermissions {
  querySync(descriptor: { readonly name: "env"; readonly variable: string }): { readonly state: string };
}

/** Like `process.env`, but a variable that the program may not read is unset. It cannot be enumerated. */
export const environment: Readonly<Record<string, string | undefined>> = new Proxy(
  {},
  { get: (_, name) => (typeof name === "string" && mayRead(name) ? process.env[name] : undefined) },
);

function mayRead(variable: string): boolean {
  const permissions: DenoPermissions | undefined = Reflect.get(globalThis, "Deno")?.permissions;
  return permissions === undefined || permissions.querySync({ name: "env", variable }).state === "granted";
}
