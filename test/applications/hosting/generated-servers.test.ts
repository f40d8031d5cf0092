// Generated web applications get the responses and the verdict that real requests give. Those on other frameworks are in ../frameworks.
import { join } from "node:path";
import { test } from "vitest";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";
import { compareWithRealServer, serverSeeds } from "./compare-server.ts";
import { generateServer } from "./generate-server.ts";

const KINDS = ["Deno.serve", "two servers", "default export", "a queue of requests", "node:http", "Hono"] as const;

for (const seed of serverSeeds("1..6")) {
  const server = generateServer(seed, KINDS);
  test(`seed ${seed}: ${server.title}`, () =>
    compareWithRealServer(server, join(REPOSITORY_DIRECTORY, "node_modules")));
}
