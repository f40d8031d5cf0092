// Runs Deno.cron jobs in one copy only, and records them.
import { type DenoApi, replaceProperty } from "./deno-api.ts";
import type { HookParts } from "./hook-parts.ts";

export function patchDenoCron(deno: DenoApi, { config, recorder }: HookParts): void {
  const { cron } = deno;
  if (cron === undefined) {
    return;
  }
  // The other copies register an empty job, so that they validate the arguments and stay alive in the same way.
  const wrap = (name: string, handler: () => unknown) => (): unknown =>
    config.runsCron ? recorder.record("cron", `cron ${name}`, handler) : undefined;
  replaceProperty(deno, "cron", (name: string, ...rest: (object | (() => unknown))[]) =>
    cron(name, ...rest.map((given) => (typeof given === "function" ? wrap(name, () => given()) : given))),
  );
}
