// Gives the servers of node:http and node:https the copy's port, and records their requests.
import http, { type IncomingMessage, type ServerResponse } from "node:http";
import https from "node:https";
import type { Server } from "node:net";
import { replaceProperty } from "./deno-api.ts";
import type { HookParts } from "./hook-parts.ts";
import type { RecordedRequest, RequestRecorder } from "./request-recorder.ts";
import { serverUrl } from "./server-ports.ts";

export function patchNodeHttp(parts: HookParts): void {
  for (const { prototype } of [http.Server, https.Server]) {
    patchListen(prototype, parts);
    patchEmit(prototype, parts.recorder);
  }
}

function patchListen(prototype: Server, { link, ports }: HookParts): void {
  const { listen } = prototype;
  replaceProperty(prototype, "listen", function (this: Server, ...parameters: unknown[]): Server {
    const [first, ...rest] = parameters;
    const isOptions = typeof first === "object" && first !== null;
    const requested = String(isOptions ? Reflect.get(first, "port") : first);
    // Otherwise a socket path, a handle, or no port, which means any.
    if (/^\d+$/.test(requested)) {
      const port = ports.claim(Number(requested));
      parameters = [isOptions ? { ...first, port } : port, ...rest];
      this.once("close", () => ports.release(port));
    }
    this.once("listening", () => {
      const address = this.address();
      if (typeof address === "object" && address !== null) {
        const url = serverUrl({ isTls: this instanceof https.Server, host: address.address, port: address.port });
        link.send({ kind: "listening", url });
      }
    });
    return Reflect.apply(listen, this, parameters);
  });
}

function patchEmit(prototype: Server, recorder: RequestRecorder): void {
  const { emit } = prototype;
  replaceProperty(prototype, "emit", function (this: Server, ...parameters: [string, IncomingMessage, ServerResponse]) {
    const [event, request, response] = parameters;
    const dispatch = (): boolean => Reflect.apply(emit, this, parameters);
    if (event !== "request") {
      return dispatch();
    }
    return recorder.begin("http", `${request.method} ${request.url?.split("?")[0]}`, (recording) => {
      // The body's events come from the socket, outside the request's async context.
      const emitOfRequest = request.emit;
      replaceProperty(request, "emit", (...given: unknown[]) =>
        recorder.resume(recording, () => Reflect.apply(emitOfRequest, request, given)),
      );
      addServerTiming(response, recording);
      response.once("close", () => {
        recorder.end(recording, { status: response.headersSent ? response.statusCode : null, failed: false });
      });
      return dispatch();
    });
  });
}

/** Every way to send the headers goes through writeHead(). */
function addServerTiming(response: ServerResponse, { timing }: RecordedRequest): void {
  const { writeHead } = response;
  replaceProperty(response, "writeHead", (...parameters: unknown[]) => {
    const header = timing.header();
    const headers = parameters.at(-1);
    if (header !== undefined && !response.headersSent) {
      if (Array.isArray(headers) && response.getHeaderNames().length === 0) {
        // After a setHeader(), Node would merge a raw list and lose repeated names such as set-cookie.
        const pair = ["server-timing", header];
        parameters = [...parameters.slice(0, -1), [...headers, ...(Array.isArray(headers[0]) ? [pair] : pair)]];
      } else {
        response.appendHeader("server-timing", header);
      }
    }
    return Reflect.apply(writeHead, response, parameters);
  });
}
