// The APIs of newer Node versions that shipped code uses. They are optional, so that each use needs a check. The comment of
// any other names the check that guards it.

// deno-source.ts imports it on demand, and explains a failure.
/// <reference path="../../../../node_modules/@types/node/sqlite.d.ts" />

export {};

declare global {
  interface ArrayBuffer {
    readonly detached?: boolean;
  }
}

declare module "module" {
  type SyncHook<Context, Result> = (
    name: string,
    context: Context,
    next: (name: string, context?: Partial<Context>) => Result,
  ) => Result;
  type ResolveHookSync = SyncHook<ResolveHookContext, ResolveFnOutput>;
  type LoadHookSync = SyncHook<LoadHookContext, LoadFnOutput>;
  interface ModuleHooks {
    deregister(): void;
  }
  const registerHooks: ((hooks: { resolve?: ResolveHookSync; load?: LoadHookSync }) => ModuleHooks) | undefined;
  /** Only for a hook of `registerHooks`, which is newer. */
  function stripTypeScriptTypes(source: string): string;
}

declare module "net" {
  interface ListenOptions {
    /** Only if CAN_SHARE_PORTS. */
    reusePort?: boolean;
  }
}

declare module "worker_threads" {
  const isMarkedAsUntransferable: ((value: object) => boolean) | undefined;
}
