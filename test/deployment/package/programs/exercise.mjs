// Writes, reads, watches and listens through a handle. Resolves with "ok".
export async function exercise(kv) {
  const key = ["toolchain", Buffer.from(String(Math.random()))];
  await kv.set(key, { salt: Buffer.from("ab"), tags: new Map([["at", new Date(5)]]), text: "€".repeat(30_000) });
  const watch = kv.watch([key]).getReader();
  let value = null;
  while (value === null) {
    [{ value }] = (await watch.read()).value;
  }
  await kv.enqueue("ok");
  const message = await new Promise((resolve) => kv.listenQueue(resolve));
  const entries = await kv.getMany(Array(10).fill(key));
  kv.close();
  const isIntact =
    value.salt.buffer.byteLength === 2 && value.tags instanceof Map && entries[9].value.text === value.text;
  return isIntact ? message : "changed";
}
