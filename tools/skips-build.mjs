// Exits with 0 if `prepare` must not build. Packing and installing still build, or fail.
import { existsSync } from "node:fs";

const { npm_command: command, npm_package_resolved: packedFrom, _PACOTE_NO_PREPARE_: gitUrls } = process.env;
const hasBuildTools = existsSync(new URL("../node_modules/.bin/tsdown", import.meta.url));
const hasNode = await import("./require-node.mjs").then(
  () => true,
  () => false,
);
// `npx kvorum` in a clone runs `prepare`, but the demo installs no build tools, and a clone runs its sources.
// npx hides why a build has failed, so on an older Node the command must start, to say which one it needs.
const runsSources = command === "exec" && !(hasBuildTools && hasNode);
// For a git URL, npm runs `prepare` after it has installed the clone's dependencies, and again when it packs the clone.
// Only the second run is told what is being packed.
const buildsAgain = gitUrls !== undefined && packedFrom === undefined;
process.exitCode = runsSources || buildsAgain ? 0 : 1;
