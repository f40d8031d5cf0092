// A lightweight etcd client: unary gRPC calls over one node:http2 connection, without decoding responses. This leaves
// more CPU for etcd, which runs on the same machine.
import { type ClientHttp2Session, connect, constants } from "node:http2";
import { KvorumError } from "@kvorum/base";
import { putRequest, rangeRequest } from "./etcd-messages.ts";

const { HTTP2_HEADER_METHOD, HTTP2_HEADER_PATH, HTTP2_HEADER_CONTENT_TYPE, HTTP2_HEADER_TE } = constants;

export class EtcdClient implements Disposable {
  readonly #session: ClientHttp2Session;

  /** @param url of a node: http://host:port */
  constructor(url: string) {
    this.#session = connect(url);
    // Each call in flight fails with its own error.
    this.#session.on("error", () => {});
  }

  async put(key: string, value: Buffer): Promise<void> {
    await this.#call("/etcdserverpb.KV/Put", putRequest(Buffer.from(key), value));
  }

  /** @returns the size in bytes of the response, which includes the value if there is one */
  get(key: string, options: { readonly serializable: boolean }): Promise<number> {
    return this.#call("/etcdserverpb.KV/Range", rangeRequest(Buffer.from(key), options));
  }

  [Symbol.dispose](): void {
    this.#session.destroy();
  }

  /** @throws KvorumError internal — etcd rejects the call, or the connection is lost */
  #call(path: string, request: Buffer): Promise<number> {
    return new Promise((resolve, reject) => {
      const stream = this.#session.request({
        [HTTP2_HEADER_METHOD]: "POST",
        [HTTP2_HEADER_PATH]: path,
        [HTTP2_HEADER_CONTENT_TYPE]: "application/grpc",
        [HTTP2_HEADER_TE]: "trailers",
      });
      let bytes = 0;
      let status: unknown = "none";
      const readStatus = (headers: Readonly<Record<string, unknown>>): void => {
        status = headers["grpc-status"] ?? status;
      };
      // A trailers-only error response has its status in the first headers.
      stream.on("response", readStatus);
      stream.on("trailers", readStatus);
      stream.on("data", (chunk: Buffer) => {
        bytes += chunk.length;
      });
      stream.on("error", reject);
      stream.on("close", () => {
        if (status === "0") {
          resolve(bytes);
        } else {
          reject(new KvorumError("internal", `etcd answered ${path} with gRPC status ${status}, expected 0`));
        }
      });
      stream.end(request);
    });
  }
}
