// A container for a test datacenter. It has neither TLS nor tokens, so other machines must not reach it.
import { GenericContainer, getContainerRuntimeClient } from "testcontainers";

export class UnprotectedContainer extends GenericContainer {
  constructor(image: string) {
    super(image);
    this.withEnvironment({ KVORUM_UNPROTECTED: "anybody-may-read-and-write" });
  }

  /** testcontainers publishes on every interface, which is needed only if the tests do not run on the engine's host. */
  protected override async beforeContainerCreated(): Promise<void> {
    const { host } = (await getContainerRuntimeClient()).info.containerRuntime;
    if (host === "localhost" || host === "127.0.0.1") {
      const bindings: Record<string, { HostIp?: string }[]> = this.hostConfig.PortBindings ?? {};
      for (const binding of Object.values(bindings).flat()) {
        binding.HostIp = "127.0.0.1";
      }
    }
  }
}
