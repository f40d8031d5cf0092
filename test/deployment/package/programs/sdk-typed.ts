// Type-checked against @kvorum/sdk alone.
import { openKv } from "@kvorum/sdk";

// With the DOM library, which tsc loads by default, `Response` takes only the global ReadableStream.
export async function streamName(): Promise<Response> {
  const kv = await openKv("127.0.0.1:7400");
  const lines = new TransformStream({
    transform: ([entry], out) => out.enqueue(new TextEncoder().encode(entry.value)),
  });
  return new Response(kv.watch<[string]>([["name"]]).pipeThrough(lines));
}

export async function readName(): Promise<string | null> {
  await using kv = await openKv("127.0.0.1:7400", { accessToken: "token", tls: { ca: "PEM" } });
  // @ts-expect-error: there is no such level
  await kv.get(["name"], { consistency: "weak" });
  return (await kv.get<string>(["name"], { consistency: "eventual" })).value;
}
