export { installOpenKv, pinOpenKv } from "./install-open-kv.ts";
export { createDenoKv, Kv as DenoKv, type KvBackend } from "./kv.ts";
export { RoutedBackend } from "./routed-backend.ts";
export { HandleRouter, type Route } from "./router.ts";
