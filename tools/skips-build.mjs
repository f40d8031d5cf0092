// Exits with 0 if `prepare` must not build. `npx kvorum` in a clone runs `prepare`, but the demo installs no build tools, and a
// clone runs its sources. Packing and installing still build, or fail.
import { existsSync } from "node:fs";

const hasBuildTools = existsSync(new URL("../node_modules/.bin/tsdown", import.meta.url));
// biome-ignore lint/suspicious/noUndeclaredEnvVars: npm sets it, and Turborepo does not run this script
process.exitCode = process.env.npm_command === "exec" && !hasBuildTools ? 0 : 1;
