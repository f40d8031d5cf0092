// The hook that `kvorum dev` loads into every process of an application. It is bundled into one CommonJS file: Deno and Node both
// honour `--require` in NODE_OPTIONS, and a single file needs no read permission.
//
// Installing starts no timer and opens no socket, because Deno would wait for them before it runs the program.
import { type KvObserver, openSubmitter, type Submitter } from "@kvorum/sdk";
import { installPatches } from "./install-patches.ts";
import { CONNECT_TIMEOUT_MS } from "./limits.ts";
import type { DevHookConfig } from "./protocol.ts";
import { RequestCapture } from "./request-capture.ts";
import { RequestRecorder } from "./request-recorder.ts";
import { ServerPorts } from "./server-ports.ts";
import { SupervisorLink } from "./supervisor-link.ts";

export function installHook(config: DevHookConfig): void {
  const { addresses, access, region } = config;
  const link = new SupervisorLink(config);
  const capture = config.isRecording ? new RequestCapture((message) => link.send(message)) : undefined;
  const regions = { own: region, primary: config.primaryRegion };
  link.onPrimaryRegion = (primary) => {
    regions.primary = primary;
  };
  const recorder = new RequestRecorder((event, finished) => {
    if (finished !== undefined) {
      capture?.finish(finished);
    }
    link.send(event);
  }, regions);
  const observer = capture === undefined ? recorder : capturing(recorder, capture);
  const ports = new ServerPorts(config, (message) => link.send(message));
  // All handles share one client, which stays open: discovering the cluster takes a round trip to every region.
  let submitter: Promise<Submitter> | undefined;
  installPatches({ config, link, recorder, ports, http: capture }, async (database) => {
    submitter ??= openSubmitter(addresses, { ...access, region, timeoutMs: CONNECT_TIMEOUT_MS }).catch((error) => {
      submitter = undefined;
      throw error;
    });
    return { submitter: await submitter, database, observer, audit: { clientName: region }, onClose: () => {} };
  });
  capture?.captureFetches(() => recorder.current);
}

function capturing(recorder: RequestRecorder, capture: RequestCapture): KvObserver {
  return {
    needsFrames: true,
    message: (call, handle) => recorder.message(call, handle),
    roundTrip: (operation, call, send) =>
      recorder.roundTrip(operation, call, async (sent) => {
        const outcome = await send(sent);
        capture.called(sent, outcome);
        return outcome;
      }),
  };
}
