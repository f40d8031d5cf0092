// The images that a kubelet without a registry needs: kvorum from the sources as they are, and one that holds a pod open.
import { run } from "./tools.ts";

export const IMAGE = "localhost/kvorum-test:dev";
/** worker.sh names it to containerd. */
const PAUSE_IMAGE = "localhost/kvorum-test-pause:dev";

/** Builds them with Docker, on BASE_IMAGE if that is set, and writes both to one archive. */
export async function saveImages(file: string): Promise<void> {
  const { env } = process;
  await run(["docker", "build", "--file=deploy/docker/Dockerfile", "--build-arg=BASE_IMAGE", `--tag=${IMAGE}`, "."], {
    env,
  });
  const input = `FROM ${IMAGE}\nENTRYPOINT ["sleep", "infinity"]\n`;
  await run(["docker", "build", `--tag=${PAUSE_IMAGE}`, "-"], { env, input });
  await run(["docker", "save", `--output=${file}`, IMAGE, PAUSE_IMAGE], { env });
}
