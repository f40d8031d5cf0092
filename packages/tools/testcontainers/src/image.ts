// The image that the containers run. It is in no registry: if missing, it is built locally from the running kvorum.
import { extname, join } from "node:path";
import { KvorumError } from "@kvorum/base";
import { KVORUM_DIRECTORY } from "@kvorum/runtime/files";
import { GenericContainer, getContainerRuntimeClient, ImageName } from "testcontainers";
import manifest from "../../../../package.json" with { type: "json" };

/** The sources of a clone change without a new version. */
const TAG = extname(import.meta.filename) === ".ts" ? "dev" : manifest.version;
const IMAGE_DEFAULT = `kvorum:${TAG}`;
const DOCKERFILE = "deploy/docker/Dockerfile";

/** The default image: KVORUM_IMAGE if set, else `kvorum:VERSION`, or `kvorum:dev` in a clone. */
export function kvorumImage(): string {
  return process.env.KVORUM_IMAGE ?? IMAGE_DEFAULT;
}

let building: Promise<unknown> | null = null;

/**
 * Builds the default image if it is missing, which takes a minute once. Other images are left to the engine.
 * @throws Error — the build failed; the message is the engine's
 */
export async function ensureImage(image: string): Promise<void> {
  const client = await getContainerRuntimeClient();
  if (image !== IMAGE_DEFAULT || (await client.image.exists(ImageName.fromString(image)))) {
    return;
  }
  building ??= buildImage().finally(() => {
    building = null;
  });
  await building;
}

async function buildImage(): Promise<void> {
  const { BASE_IMAGE } = process.env;
  await GenericContainer.fromDockerfile(KVORUM_DIRECTORY, DOCKERFILE)
    .withBuildArgs(BASE_IMAGE === undefined ? {} : { BASE_IMAGE })
    .build(IMAGE_DEFAULT, { deleteOnExit: false });
}

/** Explains a start failure caused by a missing image; other errors are returned unchanged. */
export async function explainStartFailure(error: unknown, image: string): Promise<unknown> {
  const client = await getContainerRuntimeClient();
  if (await client.image.exists(ImageName.fromString(image))) {
    return error;
  }
  const message =
    image === IMAGE_DEFAULT
      ? describeBuildFailure(error)
      : `image ${image} is not on this machine and cannot be pulled; without KVORUM_IMAGE kvorum builds its own`;
  return new KvorumError("invalid_argument", message, { cause: error });
}

/** Advises only what is not set yet. Testcontainers pulls its own cleanup container, Ryuk, before any build. */
export function describeBuildFailure(error: unknown): string {
  const { BASE_IMAGE, TESTCONTAINERS_RYUK_DISABLED } = process.env;
  const missing = [
    ...(BASE_IMAGE === undefined ? ["BASE_IMAGE"] : []),
    ...(TESTCONTAINERS_RYUK_DISABLED === "true" ? [] : ["TESTCONTAINERS_RYUK_DISABLED=true"]),
  ];
  const advice = missing.length === 0 ? "" : `; without a registry set ${missing.join(" and ")}`;
  const cause = KvorumError.from(error).message.trim();
  return `image ${IMAGE_DEFAULT} cannot be built from ${join(KVORUM_DIRECTORY, DOCKERFILE)}: ${cause}${advice}`;
}
