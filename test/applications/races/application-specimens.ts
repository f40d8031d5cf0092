// Programs in the style of real applications: Deno.openKv() at module level, ULIDs, hashes, backoff, lists, queues and watches.
import "../../../packages/kvorum/src/testing-register.ts";
import { randomBytes, scrypt } from "node:crypto";
import { promisify } from "node:util";
import type { Kv } from "kvorum";
import { checking, committed, type PairSpecimen, RETRY, wait } from "./specimen.ts";

const kv: Kv = await Reflect.get(globalThis, "Deno").openKv();

let lastUlid = { atMs: 0, random: 0n };

/** Like monotonicUlid() of @std/ulid, it keeps state between runs. */
function ulid(): string {
  const random = crypto.getRandomValues(new BigUint64Array(1))[0] ?? 0n;
  lastUlid = Date.now() > lastUlid.atMs ? { atMs: Date.now(), random } : { ...lastUlid, random: lastUlid.random + 1n };
  return `${lastUlid.atMs.toString(32).padStart(10, "0")}${lastUlid.random.toString(32).padStart(16, "0")}`;
}

async function sha256(text: string): Promise<string> {
  return Buffer.from(await crypto.subtle.digest("SHA-256", new TextEncoder().encode(text))).toString("hex");
}

async function withBackoff<T>(attempt: () => Promise<T | typeof RETRY>): Promise<T> {
  for (let i = 0; i < 8; i++) {
    const result = await attempt();
    if (result !== RETRY) {
      return result;
    }
    await wait(2 ** i * 10 * (1 + Math.random()));
  }
  throw new Error("too many conflicts");
}

const signUp: PairSpecimen = {
  finding: "race double-create",
  create: (isFixed) => ({
    actions: {
      signUp: () =>
        withBackoff(async () => {
          const byEmail = await kv.get(["user_by_email", await sha256("ada@example.com")]);
          if (byEmail.value !== null) {
            return Response.json({ error: "taken" }, { status: 409 });
          }
          const salt = randomBytes(8).toString("hex");
          const hash: unknown = await promisify<string, string, number, object, Buffer>(scrypt)("pw", salt, 8, {
            N: 2,
          });
          const user = { id: ulid(), salt, hash, createdAt: new Date().toISOString() };
          const write = checking(kv, isFixed, byEmail).set(["user", user.id], user).set(byEmail.key, user.id);
          return committed(write, Response.json({ id: user.id }, { status: 201 }));
        }),
    },
  }),
};

const apiKeys: PairSpecimen = {
  finding: "race phantom",
  create: (isFixed) => ({
    setup: () => kv.set(["api_key", ulid()], { hash: "0", createdAt: Date.now() }),
    actions: {
      createKey: () =>
        withBackoff(async () => {
          const version = await kv.get(["api_keys_version"]);
          if ((await Array.fromAsync(kv.list({ prefix: ["api_key"] }))).length >= 2) {
            return "quota exceeded";
          }
          const secret = `key_${Math.random().toString(36).slice(2)}`;
          const key = { hash: await sha256(secret), createdAt: Date.now() };
          return committed(checking(kv, isFixed, version).set(["api_key", ulid()], key).sum(version.key, 1n), secret);
        }),
    },
  }),
};

const comments: PairSpecimen = {
  finding: "race unchecked-read",
  create: (isFixed) => ({
    setup: async () => {
      const id = ulid();
      await kv.atomic().set(["post", id], { title: "Hi" }).set(["comment", id, ulid()], "first").commit();
      return id;
    },
    actions: {
      comment: (_, id) =>
        withBackoff(async () => {
          const [post] = await Promise.all([kv.get(["post", `${id}`]), kv.get(["user", "ada"])]);
          const write = checking(kv, isFixed, post).set(["comment", `${id}`, kv.commitVersionstamp()], "hi");
          return post.value === null ? 404 : committed(write, 201);
        }),
      deletePost: async (_, id) => {
        await kv.delete(["post", `${id}`]);
        const rows = await Array.fromAsync(kv.list({ prefix: ["comment", `${id}`] }));
        await Promise.all(rows.map(({ key }) => kv.delete(key)));
      },
    },
  }),
};

const balances: PairSpecimen = {
  finding: "race torn-read",
  create: (isFixed) => ({
    setup: () => kv.atomic().set(["account", 1], 50).set(["account", 2], 50).commit(),
    actions: {
      transfer: () =>
        withBackoff(async () => {
          const [from, to] = await Promise.all([kv.get<number>(["account", 1]), kv.get<number>(["account", 2])]);
          const write = kv.atomic().check(from, to).set(["ledger", ulid()], { amount: 10, at: new Date() });
          return committed(write.set(from.key, Number(from.value) - 10).set(to.key, Number(to.value) + 10));
        }),
      total: async () => {
        const keys = [1, 2].map((id) => ["account", id]);
        const entries = await (isFixed ? kv.getMany(keys) : Promise.all(keys.map((key) => kv.get(key))));
        return entries.reduce((sum, { value }) => sum + Number(value), 0);
      },
    },
  }),
};

const exportJobs: PairSpecimen = {
  finding: "race redelivery",
  create: (isFixed) => ({
    setup: () => {
      void kv.listenQueue(async (id: string) => {
        const job = await kv.get(["job", id]);
        if (!isFixed || job.value === "queued") {
          await checking(kv, isFixed, job).set(job.key, "done").sum(["credits_used"], 1n).commit();
        }
      });
    },
    actions: {
      export: async () => {
        const id = crypto.randomUUID();
        await kv.atomic().set(["job", id], "queued").enqueue(id).commit();
        for await (const [job] of kv.watch([["job", id]])) {
          if (job.value === "done") {
            break;
          }
        }
        return id;
      },
    },
  }),
};

const locks: PairSpecimen = {
  finding: "race stuck",
  create: (isFixed) => {
    const withLocks = async (names: readonly string[]): Promise<void> => {
      for (const name of isFixed ? names.toSorted() : names) {
        const lock = { key: ["lock", name], versionstamp: null };
        while (!(await kv.atomic().check(lock).set(lock.key, crypto.randomUUID()).commit()).ok) {
          await wait(25);
        }
      }
      await Promise.all(names.map((name) => kv.delete(["lock", name])));
    };
    return { actions: { forward: () => withLocks(["a", "b"]), backward: () => withLocks(["b", "a"]) } };
  },
};

export const APPLICATION_SPECIMENS: Readonly<Record<string, PairSpecimen>> = {
  "sign-up with scrypt": signUp,
  "quota over a list": apiKeys,
  "comment on a deleted post": comments,
  "total of parallel reads": balances,
  "job with a queue and a watch": exportJobs,
  "locks in two orders": locks,
};
