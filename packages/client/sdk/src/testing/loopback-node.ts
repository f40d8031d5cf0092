// A node on loopback that is just enough to open a client: it resolves its KV Connect URL, and answers Discover and Ping.
import { once } from "node:events";
import * as http from "node:http";
import * as http2 from "node:http2";
import * as https from "node:https";
import type { AddressInfo, Server } from "node:net";
import { DISCOVERY_MEDIA_TYPE } from "@kvorum/kv";
import { onTestFinished } from "vitest";

export const NODE_REGION = "europe-west3";
const NODE = `${NODE_REGION}-a`;
const READY = Buffer.of(2 << 3, 1);

export interface LoopbackNode {
  /** host:port of gRPC. */
  readonly address: string;
  /** The headers of the calls that it has received. */
  readonly calls: readonly http2.IncomingHttpHeaders[];
  /** Replace it to make the node misbehave. */
  respond: (stream: http2.ServerHttp2Stream, headers: http2.IncomingHttpHeaders) => void;
}

/** A learner, outside the primary region. @param pem a key and its certificate; default: no TLS */
export async function serveNode(pem?: string): Promise<LoopbackNode> {
  const server = pem === undefined ? http2.createServer() : http2.createSecureServer({ key: pem, cert: pem });
  const address = await listen(server);
  // The field numbers are those of kv.proto.
  const member = encodeFields({ 1: NODE, 2: NODE_REGION, 3: address });
  const view = encodeFields({ 2: "us-east4", 3: "us-east4-a", 4: member, 5: NODE });
  const pong = Buffer.concat([encodeFields({ 1: NODE, 3: "us-east4-a" }), READY]);
  const calls: http2.IncomingHttpHeaders[] = [];
  const node: LoopbackNode = {
    address,
    calls,
    respond: (stream, headers) => {
      const message = headers[":path"]?.endsWith("/Discover") ? view : pong;
      stream.respond({}, { waitForTrailers: true });
      stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" }));
      stream.end(Buffer.concat([Buffer.of(0, 0, 0, 0, message.length), message]));
    },
  };
  server.on("stream", (stream: http2.ServerHttp2Stream, headers: http2.IncomingHttpHeaders) => {
    calls.push(headers);
    node.respond(stream.on("error", () => undefined).resume(), headers);
  });
  return node;
}

/** Returns a KV Connect URL that leads to `node`, with the settings that `settingsOf` returns for each request. */
export async function serveUrl(
  node: LoopbackNode,
  settingsOf: () => object = () => ({}),
  pem?: string,
): Promise<string> {
  const respond: http.RequestListener = (_request, response) => {
    response.setHeader("content-type", DISCOVERY_MEDIA_TYPE);
    response.end(
      JSON.stringify({ grpc: [node.address], region: null, consistency: "strong", database: "", ...settingsOf() }),
    );
  };
  return pem === undefined
    ? `http://${await listen(http.createServer(respond))}`
    : `https://${await listen(https.createServer({ key: pem, cert: pem }, respond))}`;
}

async function listen(server: Server): Promise<string> {
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Protobuf fields of less than 128 bytes each. */
function encodeFields(fields: Readonly<Record<number, string | Buffer>>): Buffer {
  return Buffer.concat(
    Object.entries(fields).flatMap(([number, value]) => [
      Buffer.of((Number(number) << 3) | 2, value.length),
      Buffer.from(value),
    ]),
  );
}
