// A small shop that was written for one region. `deno serve` runs it, as does any server that takes a handler of requests.
import { openKv } from "kvorum";

const kv = await openKv();

export async function stockShelves(products: readonly string[]): Promise<void> {
  for (const product of products) {
    await kv.set(["product", product], { price: 4 });
  }
}

async function signIn(): Promise<Response> {
  const session = crypto.randomUUID();
  await kv.set(["cart", session], []);
  return new Response(session);
}

/** From the nearest replica. For an order that is a mistake: its page follows the checkout, which the replica may not have yet. */
async function show(collection: "product" | "order", id: string): Promise<Response> {
  const { value } = await kv.get([collection, id], { consistency: "eventual" });
  return Response.json(value, { status: value === null ? 404 : 200 });
}

async function addToCart(session: string, product: string): Promise<Response> {
  const cart = await kv.get<string[]>(["cart", session]);
  if (cart.value === null) {
    return new Response("Sign in first", { status: 401 });
  }
  const { ok } = await kv
    .atomic()
    .check(cart)
    .set(cart.key, [...cart.value, product])
    .commit();
  return new Response(null, { status: ok ? 204 : 409 });
}

async function checkOut(session: string): Promise<Response> {
  const cart = await kv.get<string[]>(["cart", session]);
  if (cart.value === null) {
    return new Response("Sign in first", { status: 401 });
  }
  const order = crypto.randomUUID();
  const { ok } = await kv.atomic().check(cart).set(["order", order], cart.value).set(cart.key, []).commit();
  return new Response(ok ? order : null, { status: ok ? 201 : 409 });
}

async function handle(request: Request): Promise<Response> {
  const [, resource, id = ""] = new URL(request.url).pathname.split("/");
  const session = request.headers.get("authorization") ?? "";
  switch (`${request.method} /${resource}`) {
    case "POST /signin":
      return await signIn();
    case "GET /product":
      return await show("product", id);
    case "POST /cart":
      return await addToCart(session, await request.text());
    case "POST /checkout":
      return await checkOut(session);
    case "GET /order":
      return await show("order", id);
    default:
      return new Response("Not found", { status: 404 });
  }
}

// biome-ignore lint/style/noDefaultExport: `deno serve` requires it
export default { fetch: handle };
