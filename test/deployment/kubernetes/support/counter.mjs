// A client in a pod. It increments a counter until the key ["stop"] is set, then prints its results. Any error is
// fatal.
import { writeFileSync } from "node:fs";
import { openKv } from "kvorum";

const kv = await openKv("kvorums://kvorum.kvorum-us-east4.svc:7400");
let acknowledged = 0;
let roundMsMax = 0;
await kv.get(["count"]);
writeFileSync("/tmp/connected", "");
for (let stop = null; stop === null; acknowledged++) {
  const startAtMs = performance.now();
  await kv.atomic().sum(["count"], 1n).commit();
  stop = (await kv.get(["stop"])).value;
  roundMsMax = Math.max(roundMsMax, performance.now() - startAtMs);
}
const stored = Number((await kv.get(["count"])).value.value);
process.stdout.write(JSON.stringify({ acknowledged, stored, roundMsMax }));
kv.close();
