// What a failed KV call leaves behind: a specimen of each result, and its repaired twin.
import type { Kv } from "@kvorum/sdk";
import { createCluster, formatRaceReport } from "kvorum/testing";
import { expect, test } from "vitest";
import { type Application, record, replay } from "../races/replayed-application.ts";

type Handler = (kv: Kv, send: (target: string) => void) => Promise<unknown>;

const get = async (kv: Kv, ...key: string[]) => (await kv.get<number>(key)).value;
const ignore = () => undefined;

async function fill(kv: Kv): Promise<void> {
  await kv.atomic().set(["from"], 1).set(["limit"], 5).set(["banned"], 1).commit();
}

async function check(handler: Handler) {
  const application: Application = (kv, send) => ({ fill: () => fill(kv), act: () => handler(kv, send) });
  const recording = await record(application, ["fill", "act"]);
  return await replay(application, recording, { runs: 1 });
}

async function move(kv: Kv): Promise<number> {
  const value = await get(kv, "from");
  if (value === null) {
    return 404;
  }
  await kv.delete(["from"]);
  await kv.set(["to"], value);
  return 200;
}

test.each<[result: string, specimen: Handler, twin: Handler]>([
  ["process-ends", async (kv) => void kv.set(["seen"], 1).then(ignore), async (kv) => void (await kv.set(["seen"], 1))],
  [
    "refusal-succeeds",
    async (kv) => ((await get(kv, "banned").catch(ignore)) ? 403 : 200),
    async (kv) => ((await get(kv, "banned")) ? 403 : 200),
  ],
  [
    "wrong-value",
    async (kv) => void (await kv.set(["quota"], (await get(kv, "limit").catch(ignore)) ?? 0)),
    async (kv) => void (await kv.set(["quota"], (await get(kv, "limit")) ?? 0)),
  ],
  [
    "sent-twice",
    async (kv, send) => {
      if ((await get(kv, "paid")) === null) {
        send("https://pay.example/charges");
        await kv.set(["paid"], 1);
      }
    },
    async (kv, send) => {
      if ((await get(kv, "paid")) === null) {
        await kv.set(["paid"], 1);
        send("https://pay.example/charges");
      }
    },
  ],
  [
    "retry-cannot-finish",
    move,
    async (kv) => {
      const from = await kv.get(["from"]);
      return from.value === null
        ? 404
        : void (await kv.atomic().check(from).delete(["from"]).set(["to"], from.value).commit());
    },
  ],
  [
    "write-missing",
    async (kv) => void (await kv.set(["name"], "Ada").catch(ignore)),
    async (kv) => void (await kv.set(["name"], "Ada")),
  ],
  [
    "write-missing",
    (kv) =>
      kv.delete(["from"]).then(
        () => ({ signedOut: "ada" }),
        () => ({}),
      ),
    (kv) =>
      kv.delete(["from"]).then(
        () => ({ error: null }),
        () => ({ error: "no database" }),
      ),
  ],
  [
    "resend-changes-data",
    async (kv) => {
      for (let ok = false; !ok;) {
        const log = await kv.get(["log"]);
        ({ ok } = await kv.atomic().check(log).set(log.key, `${log.value} ${Date.now()}`).commit());
      }
    },
    async (kv) => {
      const room = { key: ["room"], versionstamp: null };
      return (await kv.atomic().check(room).set(room.key, "open", { expireIn: 60_000 }).commit()).ok ? 201 : 409;
    },
  ],
  [
    "records-left",
    async (kv) => {
      const id = crypto.randomUUID();
      await kv.set(["file", id], "bytes");
      await kv.set(["file_name", id], Date.now());
    },
    async (kv) => {
      const id = crypto.randomUUID();
      await kv.set(["attempts"], ((await get(kv, "attempts")) ?? 0) + 1, { expireIn: 60_000 });
      await kv.atomic().set(["file", id], "bytes").set(["file_name", id], Date.now()).commit();
    },
  ],
  [
    "resend-changes-data",
    async (kv) => void (await kv.atomic().sum(["orders"], 1n).commit()),
    async (kv) => {
      const key = ["request", "7"];
      await kv.atomic().check({ key, versionstamp: null }).set(key, 1).sum(["orders"], 1n).commit();
    },
  ],
])("failed calls: %s has a specimen, and a repaired twin without it", async (result, specimen, twin) => {
  expect(await resultOf(specimen)).toMatchObject({
    result,
    site: expect.stringMatching(/failed-calls\.test\.ts:\d+$/),
  });
  expect(await resultOf(twin)).toMatchObject({ result: "no-effect" });
});

const resultOf = async (handler: Handler) =>
  (await check(handler)).failedCalls?.find(({ route }) => route === "POST /act");

test.for([{ code: 0, message: "Speichern fehlgeschlagen" }, { code: 0, message: "保存失败" }, { code: -1 }])(
  "failed calls: the response %j with status 200 is an error",
  async (error) => {
    const save: Handler = (kv) =>
      kv.set(["name"], "Ada").then(
        () => ({ code: 0, message: "Gespeichert" }),
        () => error,
      );
    expect(await resultOf(save)).toMatchObject({ result: "no-effect" });
  },
);

test("failed calls: a retry that ends with a higher revision has finished", async () => {
  const publish: Handler = async (kv) => {
    for (const state of ["running", "ready"]) {
      const { value } = await kv.get<{ revision: number }>(["report"]);
      await kv.set(["report"], { state, revision: (value?.revision ?? 0) + 1 });
    }
  };
  expect(await resultOf(publish)).toMatchObject({ result: "records-left" });
});

test.for([2, 3, 4])(
  "failed calls: a choice among %i names by a counter in memory is no missing write",
  async (count) => {
    let next = 0;
    const open: Handler = async (kv) => {
      const agent = ["ada", "bob", "eve", "joe"][next++ % count];
      const last = await kv.get<number>(["last"]);
      const id = (last.value ?? 0) + 1;
      return (await kv.atomic().check(last).set(last.key, id).set(["ticket", id], { agent }).commit()).ok ? 201 : 409;
    };
    expect(await resultOf(open)).toMatchObject({ result: "no-effect" });
  },
);

test("failed calls: a request that does not replay is listed as not checked", async () => {
  const recording = await record((kv) => ({ fill: () => fill(kv), act: () => move(kv) }), ["fill", "act"]);
  const report = await replay((kv) => ({ fill: () => fill(kv), act: async () => 401 }), recording);
  expect(formatRaceReport(report)).toContain(
    "If a KV call fails\n  POST /act  not checked: its status was 200 in the recording, and 401",
  );
});

test("failed calls: partitions of a cluster leave the states that the report predicts, and it does not fail the search", async () => {
  const report = await check(move);
  expect(formatRaceReport(report)).toMatch(
    /POST \/act {2}\S+ {2}a retry cannot finish\n.*\n {4}retry {4}status 404\n {4}written {2}\["from"\] deleted\n {4}missing {2}\["to"\] = 1\n/,
  );
  expect(report.ok).toBe(true);
  await using cluster = await createCluster("deploy");
  const [near, far] = [cluster.client("us-east4"), cluster.client("asia-southeast1")];
  const states = new Set<string>();
  for (let atMs = 0; atMs <= 700; atMs += 20) {
    await near.atomic().set(["from"], 1).delete(["to"]).commit();
    const moving = move(far).catch(ignore);
    await cluster.advance(atMs);
    await cluster.isolate("asia-southeast1");
    await moving;
    await cluster.heal();
    await cluster.advance(2_000);
    states.add(`from ${await get(near, "from")}, to ${await get(near, "to")}`);
  }
  expect([...states]).toEqual(["from 1, to null", "from null, to null", "from null, to 1"]);
});
