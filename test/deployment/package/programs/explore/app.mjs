// An application that opens its handle and listens at module level.
const kv = await Deno.openKv();

kv.listenQueue((name) => kv.set(["ticket", name], true));

export async function book(name, isChecked) {
  const seats = await kv.get(["seats"]);
  await crypto.subtle.digest("SHA-256", new TextEncoder().encode(name));
  await new Promise((resolve) => setTimeout(resolve, 5));
  const write = isChecked ? kv.atomic().check(seats) : kv.atomic();
  return seats.value > 0 && (await write.set(["seats"], 0).enqueue(name).commit()).ok;
}
