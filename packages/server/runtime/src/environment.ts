// Optional environment variables. Under Deno, reading one without permission prompts or throws.
import { isPermitted } from "./is-permitted.ts";

/** Like `process.env`, but a variable that the program may not read is unset. It cannot be enumerated. */
export const environment: Readonly<Record<string, string | undefined>> = new Proxy(
  {},
  {
    get: (_, name) =>
      typeof name === "string" && isPermitted({ name: "env", variable: name }) ? process.env[name] : undefined,
  },
);
