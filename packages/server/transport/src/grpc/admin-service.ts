// The Admin service, built from the table of its RPCs: decodes requests, calls the node's handlers, and encodes responses.
import type { Metadata, UntypedServiceImplementation } from "@grpc/grpc-js";
import type { Guard } from "@kvorum/access";
import { KvorumError } from "@kvorum/base";
import { ADMIN_RPCS, type AdminHandlers, type AdminRpc, type QueueQuery } from "@kvorum/protocol";
import { tokenFrom } from "./caller.ts";
import { serverStream } from "./server-stream.ts";
import { unary } from "./unary.ts";

export function createAdminService(admin: AdminHandlers, guard: Guard): UntypedServiceImplementation {
  const methods = Object.entries(ADMIN_RPCS).map(([key, row]) => {
    const { kind, name, request, response } = row as AdminRpc;
    const handle = (message: never) => Reflect.get(admin, key)(request?.[1](message));
    const encode = (result: unknown): unknown => response?.[0](result) ?? {};
    const serve = async (message: never, { metadata }: { readonly metadata: Metadata }): Promise<unknown> => {
      if (name === "InspectQueue") {
        authorizeQueue(guard, metadata, message);
      }
      return encode(await handle(message));
    };
    return [name, kind === "unary" ? unary(serve) : serverStream(handle, encode)];
  });
  return Object.fromEntries(methods);
}

/** The gate sees only metadata, so the database is authorized here. */
function authorizeQueue(guard: Guard, metadata: Metadata, { database }: QueueQuery): void {
  const verdict = guard.authorize(tokenFrom(metadata), { rights: ["read"], database });
  if (!verdict.ok) {
    throw new KvorumError(verdict.code, verdict.message);
  }
}
