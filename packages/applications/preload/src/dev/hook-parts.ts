// What the patches of one thread share.
import type { CapturedBody } from "./captured-body.ts";
import type { HookConfig } from "./protocol.ts";
import type { Header } from "./recording.ts";
import type { RecordedRequest, RequestRecorder } from "./request-recorder.ts";
import type { ServerPorts } from "./server-ports.ts";
import type { SupervisorLink } from "./supervisor-link.ts";

export interface HookParts {
  readonly config: HookConfig;
  readonly link: SupervisorLink;
  readonly recorder: RequestRecorder;
  readonly ports: ServerPorts;
  readonly http: HttpObserver | undefined;
}

export interface HttpObserver {
  /** @returns whether the application may handle it. Otherwise it never gets a response */
  received(request: RecordedRequest, received: ReceivedRequest): boolean;
  /** The handler has produced the status and the headers. Unlike the end of the response, this does not depend on real time. */
  responded?(request: RecordedRequest): void;
  /** @param isHttp false: it may speak any protocol */
  listening?(address: ServerAddress, isHttp: boolean): void;
  /** @param run runs the job once, as a request with these headers */
  scheduled?(name: string, run: (headers: readonly Header[]) => Promise<unknown>): void;
}

export interface ReceivedRequest {
  readonly method: string;
  /** With the query. */
  readonly path: string;
  readonly headers: readonly Header[];
  /** Call at once, if at all. */
  copyBodyTo(body: CapturedBody): void;
}

export type ServerAddress =
  { readonly isTls: boolean; readonly host: string; readonly port: number } | { readonly path: string };
