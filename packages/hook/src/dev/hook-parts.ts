// What the patches of one thread share.
import type { HookConfig } from "./protocol.ts";
import type { RequestRecorder } from "./request-recorder.ts";
import type { ServerPorts } from "./server-ports.ts";
import type { SupervisorLink } from "./supervisor-link.ts";

export interface HookParts {
  readonly config: HookConfig;
  readonly link: SupervisorLink;
  readonly recorder: RequestRecorder;
  readonly ports: ServerPorts;
}
