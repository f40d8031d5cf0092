// Uses the values and error classes of each package with a handle of the other.
import assert from "node:assert/strict";
import * as sdk from "@kvorum/sdk";
import * as kvorum from "kvorum";

assert.notEqual(sdk.KvorumError, kvorum.KvorumError);
for (const [own, other] of [
  [sdk, kvorum],
  [kvorum, sdk],
]) {
  const [kv, otherKv] = await Promise.all([own, other].map(({ openKv }) => openKv(process.argv[2])));
  await kv.set(["count"], new other.KvU64(1n));
  await kv
    .atomic()
    .mutate({ type: "sum", key: ["count"], value: new other.KvU64(2n) })
    .commit();
  const { value } = await kv.get(["count"]);
  assert(value instanceof other.KvU64);
  assert.equal(value.value, 3n);

  const { versionstamp } = await kv.set(["log", otherKv.commitVersionstamp()], "entry");
  assert.equal((await kv.get(["log", versionstamp])).value, "entry");

  const bytes = Uint8Array.of(0xff, 0x0f, 0x01);
  await kv.set(["raw"], new other.UndecodableValue(bytes, "unknown tag"));
  const error = await kv.get(["raw"]).catch((thrown) => thrown);
  assert(error instanceof other.UndecodableValue && error instanceof other.KvorumError);
  assert.deepEqual(error.bytes, bytes);
  assert.equal(other.KvorumError.from(error), error);

  await assert.rejects(kv.set(["function"], Math.abs), other.DataCloneError);
  kv.close();
  otherKv.close();
  await assert.rejects(kv.get(["count"]), other.BadResource);
}
console.log("ok");
