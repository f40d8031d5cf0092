// The Deno benchmark program. It opens its database like any unmodified Deno program: the URL or file named by its
// environment.
import { runStoreProgram, type StoreKv } from "../workload/store-program.ts";

const { Deno } = globalThis as unknown as { readonly Deno: { openKv(): Promise<StoreKv> } };
await runStoreProgram(await Deno.openKv());
