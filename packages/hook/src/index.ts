export { installOpenKv } from "./install-open-kv.ts";
export { createDenoKv, Kv as DenoKv, type KvBackend } from "./kv.ts";
