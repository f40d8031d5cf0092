// Type-checked against @kvorum/sdk alone.
import { openKv } from "@kvorum/sdk";

export async function readName(): Promise<string | null> {
  await using kv = await openKv("127.0.0.1:7400", { accessToken: "token", tls: { ca: "PEM" } });
  // @ts-expect-error: there is no such level
  await kv.get(["name"], { consistency: "weak" });
  return (await kv.get<string>(["name"], { consistency: "eventual" })).value;
}
