// The paths of the image's programs: sources in a clone, built files in the published package.
import { existsSync } from "node:fs";

const built = new URL("../../packages/kvorum/dist/", import.meta.url);
const sources = new URL("../../packages/", import.meta.url);

export const programs = existsSync(built)
  ? { datacenter: new URL("kvorum-node.js", built), commandLine: new URL("kvorum.js", built) }
  : { datacenter: new URL("node/bin/kvorum-node.mjs", sources), commandLine: new URL("cli/bin/kvorum.mjs", sources) };
