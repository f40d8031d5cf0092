// The Admin service, built from the table of its RPCs: decodes requests, calls the node's handlers, and encodes responses.
import type { Metadata, ServerDuplexStream, UntypedServiceImplementation } from "@grpc/grpc-js";
import type { Guard } from "@kvorum/access";
import { KvorumError } from "@kvorum/base";
import { ADMIN_RPCS, type AdminHandlers, type AdminRpc, codecOf, errorToStatus } from "@kvorum/protocol";
import { tokenFrom } from "./caller.ts";
import { serverStream, untilTakenOrCancelled } from "./server-stream.ts";
import { unary } from "./unary.ts";

type DuplexCall = ServerDuplexStream<never, unknown>;

/** @param streams the service keeps its open duplex streams here, so that a server that stops can end them */
export function createAdminService(
  admin: AdminHandlers,
  guard: Guard,
  streams: Set<{ end(): void }>,
): UntypedServiceImplementation {
  const methods = Object.entries(ADMIN_RPCS).map(([key, row]) => {
    const { kind, name, readsDatabase } = row as AdminRpc;
    const { decode } = codecOf(row as AdminRpc, "request");
    const { encode } = codecOf(row as AdminRpc, "response");
    const handle = (message: never) => Reflect.get(admin, key)(decode(message));
    const serve = async (message: never, { metadata }: { readonly metadata: Metadata }): Promise<unknown> => {
      // The gate sees only the metadata at the start of a call: neither the database, nor that a token was revoked since.
      if (readsDatabase !== undefined) {
        authorize(guard, metadata, { rights: ["read"], database: readsDatabase(message) });
      } else if (kind === "duplex") {
        authorize(guard, metadata, { rights: ["operate"] });
      }
      return encode(await handle(message));
    };
    if (kind === "duplex") {
      const accept = (call: DuplexCall): void => {
        streams.add(call);
        void serveInOrder(call, serve).then(() => streams.delete(call));
      };
      return [name, accept];
    }
    return [name, kind === "unary" ? unary(serve) : serverStream(handle, encode)];
  });
  return Object.fromEntries(methods);
}

/** Reads no further requests while the caller does not read the responses. Never rejects. */
async function serveInOrder(
  call: DuplexCall,
  serve: (message: never, call: DuplexCall) => Promise<unknown>,
): Promise<void> {
  try {
    for await (const message of call.iterator({ destroyOnReturn: false })) {
      const response = await serve(message as never, call);
      if (call.writable && !call.write(response)) {
        await untilTakenOrCancelled(call);
      }
    }
    call.end();
  } catch (error) {
    call.emit("error", errorToStatus(KvorumError.from(error)));
  }
}

function authorize(guard: Guard, metadata: Metadata, needed: Parameters<Guard["authorize"]>[1]): void {
  const verdict = guard.authorize(tokenFrom(metadata), needed);
  if (!verdict.ok) {
    throw new KvorumError(verdict.code, verdict.message);
  }
}
