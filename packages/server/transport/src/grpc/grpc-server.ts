// The gRPC server of a node: Kv, Replication, Admin and Tokens, with health checks and reflection.

import { isIPv6 } from "node:net";
import {
  type handleBidiStreamingCall,
  logVerbosity,
  type MethodDefinition,
  Server,
  ServerCredentials,
  setLogVerbosity,
} from "@grpc/grpc-js";
import { ReflectionService } from "@grpc/reflection";
import { NO_GUARD, type ServerTls } from "@kvorum/access";
import { KvorumError, mustExist } from "@kvorum/base";
import { encodeFileDescriptor, errorToStatus, loadServices, MESSAGE_BYTES_MAX, PROTO_FILES } from "@kvorum/protocol";
import type { PeerLane } from "@kvorum/replica";
import { protoPath as healthProtoPath } from "grpc-health-check";
import type { ConnectionLimit } from "../connection-limit.ts";
import type { EmulatedWan } from "../emulated-wan/emulated-wan.ts";
import { CLOSE_MS_MAX } from "../limits.ts";
import { type OnRejected, OperationIntake } from "../operation-intake.ts";
import { createAdminService } from "./admin-service.ts";
import { peerFrom } from "./caller.ts";
import { ClientConnections } from "./client-connections.ts";
import { createGate, type GateOptions } from "./gate.ts";
import { Handshakes } from "./handshakes.ts";
import { addHealthService } from "./health-service.ts";
import { createKvService, type KvServiceOptions } from "./kv-service.ts";
import type { NodeIdentity, NodeServices } from "./node-services.ts";
import type { AcceptedLane, PeerInbox } from "./peer-transport.ts";
import { onConnection, widenWindows } from "./server-connections.ts";
import type { Session } from "./session.ts";
import { createTokenService, type TokenHandlers } from "./token-service.ts";

/**
 * TLS for the gRPC port, shared by peers and clients. The handshake requests a certificate but never rejects a caller;
 * the gate does, with an explanatory status.
 */
class ReplaceableCredentials extends ServerCredentials {
  constructor({ certificates }: ServerTls) {
    super({ requestCert: true, rejectUnauthorized: false }, certificates.current);
    certificates.onReplaced(() => this.updateSecureContextOptions(certificates.current));
  }

  override _equals(other: ServerCredentials): boolean {
    return other === this;
  }
}

type Schema = ConstructorParameters<typeof ReflectionService>[0];

interface Method extends MethodDefinition<unknown, unknown> {
  readonly handle: handleBidiStreamingCall<unknown, unknown>;
}

const PATHS = ["v1", "v1alpha"].map((version) => `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`);

export interface Protection extends GateOptions {
  readonly tokens: TokenHandlers;
}

export interface GrpcServerOptions {
  /** 127.0.0.1 unless the node is to be reached from other machines. */
  readonly host: string;
  /** 0: any free port. */
  readonly port: number;
  readonly identity: NodeIdentity;
  readonly services: NodeServices;
  readonly emulatedWan: Pick<EmulatedWan, "openClientLink" | "networkRttMs">;
  /** Absent: plaintext and unauthenticated. */
  readonly protection?: Protection;
  /** Absent: no limit. */
  readonly connectionLimit?: ConnectionLimit;
  readonly onRejected?: OnRejected;
}

export interface GrpcServer {
  /** The port that was bound. */
  readonly port: number;
  /**
   * Rejects new operations, completes accepted ones, then ends sessions and peer streams and closes the port. The
   * replica must keep running until this resolves.
   * @param timeoutMs operations still pending then are aborted
   */
  stop(timeoutMs: number): Promise<void>;
}

const SERVER_OPTIONS = {
  "grpc.max_receive_message_length": MESSAGE_BYTES_MAX,
  "grpc.max_send_message_length": MESSAGE_BYTES_MAX,
  "grpc.so_reuseport": 0,
  "grpc.enable_channelz": 0,
};

/** @throws KvorumError port_busy — another process listens on the port */
export async function startGrpcServer(options: GrpcServerOptions): Promise<GrpcServer> {
  setLogVerbosity(logVerbosity.NONE); // grpc-js also reports as errors whatever it would log to stderr
  const handshakes = new Handshakes(options.emulatedWan);
  const { protection, connectionLimit } = options;
  const gates = protection === undefined ? [] : [createGate(protection, connectionLimit)];
  const server = new Server({ ...SERVER_OPTIONS, interceptors: [...gates, handshakes.interceptor] });
  const intake = new OperationIntake(options.services.gateway, options.onRejected);
  const sessions = new Set<Session>();
  const adminStreams = new Set<{ end(): void }>();
  const connections = new ClientConnections();
  addServices(server, options, { intake, sessions, connections }, adminStreams);
  const port = await bind(server, options);
  const stopHealth = addHealthService(server, options.services.isReady);
  onConnection(
    server,
    (session) => {
      widenWindows(session);
      handshakes.follow(session);
      connections.follow(session);
    },
    connectionLimit,
  );
  protection?.tls?.certificates.onReplaced(({ isTrustChanged }) => {
    if (isTrustChanged) {
      connections.endAll();
    }
  });
  const stop = async (timeoutMs: number): Promise<void> => {
    stopHealth();
    await within(timeoutMs, intake.drain());
    for (const stream of [...sessions, ...adminStreams]) {
      stream.end();
    }
    options.services.peerInbox.endAccepted();
    await within(Math.min(timeoutMs, CLOSE_MS_MAX), shutDown(server));
    server.forceShutdown();
    connections.close();
  };
  let stopping: Promise<void> | undefined;
  return {
    port,
    stop: (timeoutMs) => {
      stopping ??= stop(timeoutMs);
      return stopping;
    },
  };
}

function addServices(
  server: Server,
  { identity, services, emulatedWan, protection }: GrpcServerOptions,
  kept: Pick<KvServiceOptions, "intake" | "sessions" | "connections">,
  adminStreams: Set<{ end(): void }>,
): void {
  const { Kv, Replication, Admin, Tokens } = loadServices();
  const { peerInbox } = services;
  server.addService(Kv.service, createKvService({ identity, services, emulatedWan, ...kept }));
  server.addService(Admin.service, createAdminService(services.admin, protection?.guard ?? NO_GUARD, adminStreams));
  if (protection !== undefined) {
    server.addService(Tokens.service, createTokenService(protection.tokens, protection.guard));
  }
  server.addService(Replication.service, {
    Append: (call: AcceptedLane) => acceptPeer(peerInbox, "raft", call),
    Ship: (call: AcceptedLane) => acceptPeer(peerInbox, "ship", call),
    Forward: (call: AcceptedLane) => acceptPeer(peerInbox, "forward", call),
  });
  addReflection(server);
}

function acceptPeer(peerInbox: PeerInbox, lane: PeerLane, call: AcceptedLane): void {
  try {
    peerInbox.accept(peerFrom(call.metadata), lane, call);
  } catch (error) {
    call.emit("error", errorToStatus(KvorumError.from(error)));
  }
}

function bind(server: Server, { host, port, protection }: GrpcServerOptions): Promise<number> {
  const tls = protection?.tls ?? null;
  const credentials = tls === null ? ServerCredentials.createInsecure() : new ReplaceableCredentials(tls);
  return new Promise((resolve, reject) => {
    server.bindAsync(`${isIPv6(host) ? `[${host}]` : host}:${port}`, credentials, (error, bound) => {
      if (error === null) {
        resolve(bound);
        return;
      }
      // grpc-js gives no code here, only the text of the listener's error.
      const busy = error.message.includes("EADDRINUSE");
      const found = busy ? "another process listens there" : error.message;
      reject(
        new KvorumError(busy ? "port_busy" : "invalid_config", `cannot listen for gRPC on ${host}:${port}: ${found}`, {
          cause: error,
        }),
      );
    });
  });
}

function shutDown(server: Server): Promise<void> {
  return new Promise((resolve) => server.tryShutdown(() => resolve()));
}

/** Resolves with `work`, or after `timeoutMs` if that is earlier. */
async function within(timeoutMs: number, work: Promise<void>): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<void>((resolve) => {
    timer = setTimeout(resolve, timeoutMs);
  });
  await Promise.race([work, timeout]);
  clearTimeout(timer);
}

/** gRPC server reflection, set up at its first call: indexing the schema would take a tenth of a node's start-up. */
function addReflection(server: Server): void {
  let methods: readonly Method[] | undefined;
  for (const path of PATHS) {
    const load = (): Method => {
      methods ??= createMethods();
      return mustExist(
        methods.find((method) => method.path === path),
        `the method ${path}`,
      );
    };
    const handle: Method["handle"] = (call) => load().handle(call);
    server.register(
      path,
      handle,
      (response) => load().responseSerialize(response),
      (bytes) => load().requestDeserialize(bytes),
      "bidi",
    );
  }
}

function createMethods(): readonly Method[] {
  const files = [...PROTO_FILES, { name: "grpc/health/v1/health.proto", path: healthProtoPath }];
  // The library reads only the descriptors of a package definition.
  const schema = { files: { fileDescriptorProtos: files.map(encodeFileDescriptor) } } as unknown as Schema;
  const methods: Method[] = [];
  new ReflectionService(schema).addToServer({
    addService: (service, handlers) => {
      for (const [name, method] of Object.entries(service)) {
        methods.push({ ...method, handle: handlers[name] as Method["handle"] });
      }
    },
  });
  return methods;
}
