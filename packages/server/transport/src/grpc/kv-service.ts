// The Kv service: unary calls for any gRPC client, and the packed sessions of the SDK.
import type { StatusObject } from "@grpc/grpc-js";
import { createWallMs, KvorumError } from "@kvorum/base";
import type { ClientSource, Operation, Outcome } from "@kvorum/kv";
import {
  atomicWriteToMessage,
  type ClusterView,
  type DiscoverResponse,
  databasesToMessage,
  errorToStatus,
  type HandlersOf,
  type KvService,
  operationFromAtomicWrite,
  operationFromDropDatabase,
  operationFromFinishMessages,
  operationFromKeepMessages,
  operationFromListDatabases,
  operationFromSnapshotRead,
  operationFromTakeMessages,
  SESSION_PINGS_KEY,
  snapshotReadToMessage,
  takeMessagesToMessage,
} from "@kvorum/protocol";
import type { EmulatedWan } from "../emulated-wan/emulated-wan.ts";
import { HeldMessages } from "../held-messages.ts";
import { SMALL_MESSAGE_BYTES } from "../limits.ts";
import type { OperationIntake } from "../operation-intake.ts";
import { createWallClock } from "../wall-clock.ts";
import { arrival, type Call, type Caller, callerFrom, departure } from "./caller.ts";
import type { ClientConnections } from "./client-connections.ts";
import { errorFromOutcome, exchange } from "./exchange.ts";
import type { NodeIdentity, NodeServices } from "./node-services.ts";
import { Session, type SessionCall } from "./session.ts";
import { unary } from "./unary.ts";
import { UnreadResponses } from "./unread-responses.ts";
import { WatchStream } from "./watch-stream.ts";

export interface KvServiceOptions {
  readonly identity: NodeIdentity;
  readonly services: Pick<NodeServices, "discover" | "acceptsOperations">;
  readonly intake: OperationIntake;
  readonly emulatedWan: Pick<EmulatedWan, "openClientLink">;
  /** The open sessions. The service adds and removes its own. */
  readonly sessions: Set<Session>;
  readonly connections: Pick<ClientConnections, "ping">;
}

export function createKvService(options: KvServiceOptions): HandlersOf<KvService> {
  const { services, intake, identity } = options;
  const callerOf = (call: Call, source: ClientSource = "grpc"): Caller =>
    callerFrom(call, source, { region: identity.region, emulatedWan: options.emulatedWan });
  const ask = (call: Call, parse: () => Operation): Promise<Outcome> => exchange(intake, callerOf(call), parse);
  const untaken = new UnreadResponses();
  return {
    SnapshotRead: unary(async (request, call) => {
      const outcome = await ask(call, () => operationFromSnapshotRead(request));
      return snapshotReadToMessage(mustBe(untaken.admit(call, outcome), "read"), request);
    }),
    AtomicWrite: unary(async (request, call) => {
      const outcome = await ask(call, () => operationFromAtomicWrite(request, createWallMs(Date.now())));
      return atomicWriteToMessage(mustBe(outcome, "committed", "check_failed"));
    }),
    ...queueHandlers(ask),
    ListDatabases: unary(async (request, call) => {
      const outcome = await ask(call, () => operationFromListDatabases(request));
      return databasesToMessage(mustBe(outcome, "databases").databases);
    }),
    DropDatabase: unary(async (request, call) => {
      mustBe(await ask(call, () => operationFromDropDatabase(request)), "database_dropped");
      return {};
    }),
    Session: (call) => openStream(call, () => openSession(options, call, callerOf(call, "sdk"))),
    Watch: (call) => openStream(call, () => void new WatchStream(call, callerOf(call), intake).run()),
    Discover: unary(async (_request, call) => {
      await roundTripTo(callerOf(call));
      return clusterViewToMessage(services.discover(call.getHost()));
    }),
    Ping: unary(async (_request, call) => {
      await roundTripTo(callerOf(call));
      const { leader, history = "", applied } = services.discover();
      const ready = services.acceptsOperations();
      return {
        datacenter: identity.datacenter,
        ready,
        leader: leader ?? "",
        history,
        ...(applied && { applied: Buffer.from(applied) }),
      };
    }),
  };
}

function queueHandlers(
  ask: (call: Call, parse: () => Operation) => Promise<Outcome>,
): Pick<HandlersOf<KvService>, "TakeMessages" | "KeepMessages" | "FinishMessages"> {
  return {
    TakeMessages: unary(async (request, call) => {
      const outcome = await ask(call, () => operationFromTakeMessages(request));
      return takeMessagesToMessage(mustBe(outcome, "queue").deliveries);
    }),
    KeepMessages: unary(async (request, call) => {
      mustBe(await ask(call, () => operationFromKeepMessages(request)), "queue");
      return {};
    }),
    FinishMessages: unary(async (request, call) => {
      mustBe(await ask(call, () => operationFromFinishMessages(request)), "queue");
      return {};
    }),
  };
}

async function roundTripTo({ link }: Caller): Promise<void> {
  await arrival(link, SMALL_MESSAGE_BYTES);
  await departure(link, SMALL_MESSAGE_BYTES);
}

function mustBe<Kind extends Outcome["kind"]>(
  outcome: Outcome,
  ...kinds: readonly Kind[]
): Extract<Outcome, { readonly kind: Kind }> {
  if (isOfKind(outcome, kinds)) {
    return outcome;
  }
  throw errorFromOutcome(outcome);
}

function isOfKind<Kind extends Outcome["kind"]>(
  outcome: Outcome,
  kinds: readonly Kind[],
): outcome is Extract<Outcome, { readonly kind: Kind }> {
  return kinds.some((kind) => kind === outcome.kind);
}

/** Ends the stream with an error if the caller's region is invalid. */
function openStream(call: { emit(event: "error", status: StatusObject): boolean }, open: () => void): void {
  try {
    open();
  } catch (error) {
    call.emit("error", errorToStatus(KvorumError.from(error)));
  }
}

function openSession({ intake, sessions, connections }: KvServiceOptions, call: SessionCall, caller: Caller): void {
  const answersPings = call.metadata.get(SESSION_PINGS_KEY).length > 0;
  const held = new HeldMessages({
    gateway: intake,
    connection: {
      // A proxy answers an HTTP/2 ping itself, so that is only for clients that do not answer pings on the stream.
      pingProcess: (onAnswer) => (answersPings ? session.ping(onAnswer) : connections.ping(call.getPeer(), onAnswer)),
      // On a real network, a cut link closes the connection.
      pingHost: (onAnswer) => void roundTripTo(caller).then(onAnswer),
    },
    clock: createWallClock({ keepsAlive: false }),
  });
  const session: Session = new Session(call, caller, held, intake.onRejected);
  sessions.add(session);
  session.start(() => {
    sessions.delete(session);
    held.end();
  });
}

function clusterViewToMessage({ datacenters, leader, applied, ...same }: ClusterView): DiscoverResponse {
  return {
    history: "",
    hearsOtherHistory: false,
    emulatesWan: false,
    ...same,
    ...(applied && { applied: Buffer.from(applied) }),
    leader: leader ?? "",
    datacenters: datacenters.map(({ grpc, http, ...place }) => ({ ...place, grpcAddress: grpc, httpAddress: http })),
  };
}
