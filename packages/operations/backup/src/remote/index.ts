// A separate entry point, because it loads the messages of KV Connect.
export { compareWithSource, type Differences } from "./compare-records.ts";
export type { PrefixCount } from "./prefix-counts.ts";
export { RemoteDatabase } from "./remote-database.ts";
export { type ExpiryRule, findUnusedPrefixes, RemoteImport, type RemotePosition } from "./remote-import.ts";
export { parseSource } from "./source-access.ts";
