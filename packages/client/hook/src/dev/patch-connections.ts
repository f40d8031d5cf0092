// Sends a copy's connections to its own servers, when it uses the ports that they named.
import { Socket } from "node:net";
import { deno, mapArguments } from "./deno-api.ts";
import type { ServerPorts } from "./server-ports.ts";

export function patchConnections(ports: ServerPorts): void {
  const redirected = (options: unknown, hostField: string): unknown => {
    const fields = Object(options);
    const port = ports.redirect(fields[hostField], Number(fields.port));
    return port === undefined ? options : { ...fields, port };
  };
  mapArguments(Socket.prototype, "connect", ([first, ...rest]) => {
    if (Array.isArray(first)) {
      first[0] = redirected(first[0], "host"); // net.connect() marks this array, so it must stay the same
      return [first, ...rest];
    }
    const host = typeof rest[0] === "string" ? rest[0] : undefined;
    return [
      typeof first === "object" ? redirected(first, "host") : (ports.redirect(host, Number(first)) ?? first),
      ...rest,
    ];
  });
  // Node's fetch and WebSocket use sockets of node:net.
  if (deno !== undefined) {
    mapArguments(deno, "connect", ([options, ...rest]) => [redirected(options, "hostname"), ...rest]);
    const withUrl = ([target, ...rest]: unknown[]): unknown[] => [redirectedUrl(ports, target), ...rest];
    mapArguments(globalThis, "fetch", withUrl);
    mapArguments(globalThis, "WebSocket", withUrl);
  }
}

function redirectedUrl(ports: ServerPorts, target: unknown): unknown {
  const url = URL.parse(target instanceof Request ? target.url : String(target));
  const port = url?.port ? ports.redirect(url.hostname, Number(url.port)) : undefined;
  if (url === null || port === undefined) {
    return target;
  }
  url.port = `${port}`;
  return target instanceof Request ? new Request(url, target) : url;
}
