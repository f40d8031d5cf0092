// `npm run test:docker`: the tests against containers. Needs a Docker engine and Compose v2; without them every test file is
// named as skipped, with the reason. Ends with one line, like `npm test`.
import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { provideBaseImage } from "./docker-base-image.mjs";
import { formatSummary, runTests } from "./run-tests.mjs";

const root = dirname(dirname(fileURLToPath(import.meta.url)));

const missing = whatIsMissing();
if (missing !== null) {
  const files = readdirSync(join(root, "test", "deployment", "docker")).filter((name) => name.endsWith(".test.ts"));
  const skipped = files.map((name) => ({ name: `test/deployment/docker/${name}`, reason: missing }));
  process.stdout.write(`${formatSummary({ passed: 0, failed: [], skipped })}\n`);
} else {
  runTests(["vitest", "run", "--project", "docker", ...process.argv.slice(2)], {
    BASE_IMAGE: provideBaseImage(),
    // These tests need the engine on their own host. Inside a container, testcontainers would assume that it is outside,
    // unless the bridge network has no gateway yet, as on an engine's first start.
    TESTCONTAINERS_HOST_OVERRIDE: "localhost",
  });
}

/** Why containers cannot be tested here; null when they can. */
function whatIsMissing() {
  if (!succeeds("docker", "info")) {
    return "no Docker engine answers: start one, on a bare Debian machine with deploy/docker/engine.sh start";
  }
  return succeeds("docker", "compose", "version") ? null : "Docker Compose v2 is not installed";
}

function succeeds(program, ...args) {
  return spawnSync(program, args, { stdio: "ignore" }).status === 0;
}
