export { installOpenKv, pinOpenKv } from "./install-open-kv.ts";
export { createDenoKv, Kv as DenoKv, type KvBackend } from "./kv.ts";
export { RoutedBackend } from "./routed-backend.ts";
export { type Route, Router } from "./router.ts";
