import { stopping } from "./kv.ts";
import { withSession } from "./session.ts";

const idOf = (request: Request): string => new URL(request.url).searchParams.get("id") ?? "";

/** POST /orders */
export async function placeOrder(request: Request): Promise<Response> {
  const id = crypto.randomUUID();
  return await withSession(request, async (session) => {
    await session.atomic().set(["orders", id], "placed").sum(["orderCount"], BigInt(1)).enqueue(id).commit();
    return Response.json({ id });
  });
}

/** GET /orders?id=… */
export async function showOrder(request: Request): Promise<Response> {
  return await withSession(request, async (session) => {
    const { value, provenance } = await session.get(["orders", idOf(request)], { signal: request.signal });
    return Response.json({ state: value, region: provenance.region }, { status: value === null ? 404 : 200 });
  });
}

/** GET /events?id=… */
export async function watchOrder(request: Request): Promise<Response> {
  const key = ["orders", idOf(request)];
  const signal = AbortSignal.any([request.signal, stopping.signal]);
  return await withSession(request, async (session) => {
    await session.get(key, { signal: request.signal }); // finds a lost bookmark before the response begins
    const events = session.watch([key], { signal }).pipeThrough(
      new TransformStream({
        transform: ([order], output) => output.enqueue(`data: ${JSON.stringify(order.value)}\n\n`),
      }),
    );
    const headers = { "content-type": "text/event-stream", "cache-control": "no-cache, no-transform" };
    return new Response(events.pipeThrough(new TextEncoderStream()), { headers });
  });
}
