// A few seeds of ../hosting/generated-servers.test.ts for `npm test`. They run kvorum from its sources, so they need no build.
// They draw servers on Node, since Deno takes several seconds to compile those sources.
import { join } from "node:path";
import { test } from "vitest";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";
import { compareWithRealServer } from "../hosting/compare-server.ts";
import { generateServer, INSTALLED_KINDS } from "../hosting/generate-server.ts";

const PACKAGES = join(REPOSITORY_DIRECTORY, "node_modules");
const SOURCES = join(REPOSITORY_DIRECTORY, "packages", "cli", "bin", "kvorum.mjs");

for (const seed of [4, 29]) {
  const server = generateServer(seed, INSTALLED_KINDS);
  test(`seed ${seed}: ${server.title}`, () => compareWithRealServer(server, PACKAGES, SOURCES));
}
