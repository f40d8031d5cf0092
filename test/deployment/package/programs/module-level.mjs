// An application that opens its handle at import.
export const kv = await Deno.openKv(":memory:");
