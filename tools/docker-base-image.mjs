// The base image of the container tests. Run by itself, it only fetches or builds the image.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const registryBase = "node:26-bookworm-slim";
const pullTimeoutMs = 120_000;

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  process.stdout.write(`base image: ${provideBaseImage()}\n`);
}

/** The configured image, else the registry's, else one that is built locally. */
export function provideBaseImage() {
  if (process.env.BASE_IMAGE) {
    return process.env.BASE_IMAGE;
  }
  const docker = (...args) => spawnSync("docker", args, { stdio: "ignore", timeout: pullTimeoutMs }).status === 0;
  if (docker("image", "inspect", registryBase) || docker("pull", registryBase)) {
    return registryBase;
  }
  const script = join(fileURLToPath(import.meta.url), "..", "..", "deploy", "docker", "offline-base.sh");
  const { status, stdout } = spawnSync(script, { encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] });
  return status === 0 ? stdout.trim().split("\n").at(-1) : registryBase;
}
