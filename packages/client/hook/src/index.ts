export { installOpenKv } from "./host/stores.ts";
export { createDenoKv, Kv as DenoKv } from "./kv.ts";
