// A database as Deno Deploy offers it: Deno's own engine on a file, reachable only by KV Connect. It listens on loopback, and
// disturbs the requests that a test chooses. It shares no code with kvorum's client or server.
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { createRequire } from "node:module";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import protobuf from "protobufjs";

export const SOURCE_TOKEN = "ddp_secret-of-the-source";
export const ENGINE_PACKAGE = "@deno/kv-linux-x64-gnu";
export const NO_ENGINE = `${ENGINE_PACKAGE} has no build for this platform`;
export const HAS_ENGINE = process.platform === "linux" && process.arch === "x64";

export const DISTURBANCES = [
  "short page",
  "429",
  "503",
  "token expired",
  "reset",
  "cut body",
  "reads disabled",
] as const;
export type Disturbance = (typeof DISTURBANCES)[number];

const DATABASE_ID = "6b76a1f0-0000-4000-8000-000000000001";
const PATH = `/v2/databases/${DATABASE_ID}/connect`;
const PROTOBUF = "application/x-protobuf";
const SNAPSHOT_READ = protobuf
  .loadSync(join(import.meta.dirname, "../../proto/kvconnect/datapath.proto"))
  .lookupType("com.deno.kv.datapath.SnapshotRead");
/** A SnapshotReadOutput with the status SR_READ_DISABLED. */
const READS_DISABLED = Buffer.from([0x40, 2]);
/** Resets read_is_strongly_consistent, as if the server did not know the field. */
const NOT_STRONG = Buffer.from([0x20, 0]);

interface Engine {
  open(path: string, inMemory: undefined, debug: boolean): number;
  close(database: number, debug: boolean): void;
  snapshotRead(database: number, request: Uint8Array, debug: boolean): Promise<Uint8Array>;
}

export class HostedDatabase implements AsyncDisposable {
  readonly requests: { readonly path: string; readonly authorization: string | undefined }[] = [];
  /** Called before each read, with its number from 0 and the number of records that it asks for. */
  onRead: (read: number, limit: number) => Promise<Disturbance | undefined> | Disturbance | undefined = () => undefined;
  /** Answers a request in the database's place, if it returns true. */
  intercept: (request: IncomingMessage, response: ServerResponse) => boolean = () => false;
  /** The only one that it speaks. */
  version: 1 | 3 = 3;
  /** Replaces fields of the metadata. */
  metadata: object = {};
  readonly #engine = createRequire(import.meta.url)(ENGINE_PACKAGE) as Engine;
  readonly #database: number;
  readonly #server: Server;
  #tokens = 0;
  #reads = 0;

  static async start(file: string): Promise<HostedDatabase> {
    const hosted = new HostedDatabase(file);
    await once(hosted.#server.listen(0, "127.0.0.1"), "listening");
    return hosted;
  }

  private constructor(file: string) {
    this.#database = this.#engine.open(file, undefined, false);
    this.#server = createServer((request, response) => {
      this.#answer(request, response).catch((error) => send(response, 400, String(error)));
    });
  }

  get origin(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  get url(): string {
    return this.origin + PATH;
  }

  get reads(): number {
    return this.#reads;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await this.#server[Symbol.asyncDispose]();
    this.#engine.close(this.#database, false);
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { url: path = "", headers } = request;
    this.requests.push({ path, authorization: headers.authorization });
    const body = Buffer.concat(await request.toArray());
    if (this.intercept(request, response)) {
      return;
    }
    if (path === "/data/snapshot_read") {
      await this.#read(request, response, body);
    } else if (headers.authorization !== `Bearer ${SOURCE_TOKEN}`) {
      send(response, 401, `invalid token: ${headers.authorization}`);
    } else if (!JSON.parse(`${body}`).supportedVersions.includes(this.version)) {
      send(response, 400, "no common version");
    } else if (path === PATH) {
      send(response, 200, JSON.stringify(this.#metadata()), "application/json");
    } else {
      send(response, 404, "database not found");
    }
  }

  #metadata(): object {
    return {
      version: this.version,
      databaseId: DATABASE_ID,
      endpoints: [
        { url: "/stale", consistency: "eventual" },
        { url: "/data", consistency: "strong" },
      ],
      token: `data-token-${this.#tokens}`,
      expiresAt: new Date(Date.now() + 3_600_000).toISOString(),
      ...this.metadata,
    };
  }

  async #read({ headers }: IncomingMessage, response: ServerResponse, body: Buffer): Promise<void> {
    const { ranges } = SNAPSHOT_READ.toObject(SNAPSHOT_READ.decode(body), { defaults: true });
    const number = this.#reads++;
    const disturbance = await this.onRead(number, ranges[0].limit);
    this.#tokens += disturbance === "token expired" ? 1 : 0;
    if (headers.authorization !== `Bearer data-token-${this.#tokens}`) {
      return send(response, 401, "the token has expired");
    }
    const hasId =
      this.version === 1
        ? headers["x-transaction-domain-id"] === DATABASE_ID
        : headers["x-denokv-database-id"] === DATABASE_ID && headers["x-denokv-version"] !== undefined;
    if (!hasId) {
      return send(response, 400, "Invalid database id.");
    }
    if (disturbance === "short page") {
      ranges[0].limit = 1 + ((number * 37) % ranges[0].limit);
    }
    const page = await this.#engine.snapshotRead(this.#database, SNAPSHOT_READ.encode({ ranges }).finish(), false);
    respond(response, this.version === 1 ? Buffer.concat([page, NOT_STRONG]) : page, disturbance);
  }
}

function respond(response: ServerResponse, page: Uint8Array, disturbance: Disturbance | undefined): void {
  switch (disturbance) {
    case "429":
    case "503":
      send(response, Number(disturbance), "try again later");
      break;
    case "reset":
      response.socket?.resetAndDestroy();
      break;
    case "cut body":
      response.writeHead(200, { "content-type": PROTOBUF, "content-length": page.length });
      response.write(page.subarray(0, page.length >> 1), () => response.destroy());
      break;
    default:
      send(response, 200, disturbance === "reads disabled" ? READS_DISABLED : page, PROTOBUF);
  }
}

export function send(response: ServerResponse, status: number, body: string | Uint8Array, type = "text/plain"): void {
  response.writeHead(status, { "content-type": type }).end(body);
}
