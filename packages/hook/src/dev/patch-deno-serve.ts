// Gives Deno.serve the copy's port, and records its requests.
import { type DenoApi, replaceProperty, type ServeHandler } from "./deno-api.ts";
import type { HookParts } from "./hook-parts.ts";
import type { RequestRecorder } from "./request-recorder.ts";
import { serverUrl } from "./server-ports.ts";

const SWITCHING_PROTOCOLS = 101;

export function patchDenoServe(deno: DenoApi, { link, recorder, ports }: HookParts): void {
  const nativeServe = deno.serve;
  const serve: DenoApi["serve"] = (first, second) => {
    const options = typeof first === "function" ? {} : (first ?? {});
    const handler = typeof first === "function" ? first : (second ?? options.handler);
    if (typeof handler !== "function") {
      return nativeServe(first, second); // throws Deno's error
    }
    if (options.path !== undefined) {
      return nativeServe(options, recorded(recorder, handler));
    }
    const port = ports.claim(options.port);
    const server = nativeServe({ ...options, port }, recorded(recorder, handler));
    void server.finished.then(() => ports.release(port));
    const { hostname: host = "localhost", port: boundPort = port } = server.addr;
    link.send({ kind: "listening", url: serverUrl({ isTls: options.cert !== undefined, host, port: boundPort }) });
    return server;
  };
  replaceProperty(deno, "serve", serve);
}

function recorded(recorder: RequestRecorder, handler: ServeHandler): ServeHandler {
  return (request, info) => {
    const path = request.url.replace(/^[^/]*\/\/[^/]*|\?.*/g, "");
    return recorder.begin("http", `${request.method} ${path}`, async (recording) => {
      try {
        const response = await handler(request, info);
        const isResponse = response instanceof Response;
        recorder.end(recording, { status: isResponse ? response.status : null, failed: !isResponse });
        return isResponse ? withServerTiming(response, recording.timing.header()) : response;
      } catch (error) {
        recorder.end(recording, { status: null, failed: true });
        throw error;
      }
    });
  };
}

function withServerTiming(response: Response, header: string | undefined): Response {
  // Deno needs the very object that upgradeWebSocket() returned.
  if (header === undefined || response.status === SWITCHING_PROTOCOLS) {
    return response;
  }
  try {
    response.headers.append("server-timing", header);
    return response;
  } catch {
    // The headers of a redirect or of a fetched response are immutable.
    const copy = new Response(response.body, response);
    copy.headers.append("server-timing", header);
    return copy;
  }
}
