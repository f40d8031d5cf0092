// Programs with an assertion: the benchmarks of MonkeyDB (OOPSLA 2021) adapted to Deno KV, and a case for each kind of choice.
import assert from "node:assert/strict";
import type { Kv } from "kvorum";
import { checking, committed, RETRY, retrying, type Specimen, wait } from "./specimen.ts";

const stack: Specimen = {
  cause: "lost-update",
  async test(world, { isFixed, pad }) {
    const popped: unknown[] = [];
    const push = (kv: Kv, value: number) =>
      retrying(async () => {
        const head = await kv.get(["head"]);
        return committed(checking(kv, isFixed, head).set(["node", value], { next: head.value }).set(["head"], value));
      });
    const pop = async (kv: Kv) => {
      const value = await retrying(async () => {
        const head = await kv.get<number | null>(["head"]);
        if (head.value === null) {
          return undefined;
        }
        const node = await kv.get<{ next: number | null }>(["node", head.value]);
        return committed(checking(kv, isFixed, head).set(["head"], node.value?.next), head.value);
      });
      popped.push(...(value === undefined ? [] : [value]));
    };
    await world.together({
      a: (kv) =>
        pad(kv)
          .then(() => push(kv, 1))
          .then(() => push(kv, 2))
          .then(() => pop(kv)),
      b: (kv) =>
        pop(kv)
          .then(() => push(kv, 3))
          .then(() => pop(kv)),
      c: (kv) => pop(kv).then(() => pop(kv)),
    });
    assert.equal(new Set(popped).size, popped.length);
  },
};

function enrol(kv: Kv, student: string, isFixed: boolean): Promise<unknown> {
  return retrying(async () => {
    await kv.get(["student", student]);
    const course = await kv.get<{ isOpen: boolean; seats: number }>(["course"]);
    const roster = await kv.get<string[]>(["roster"]);
    const names = roster.value ?? [];
    return course.value?.isOpen && names.length < course.value.seats
      ? committed(checking(kv, isFixed, course, roster).set(["roster"], [...names, student]), true)
      : false;
  });
}

const overflow: Specimen = {
  cause: "double-create",
  async test(world, { isFixed, pad }) {
    await world.kv.set(["course"], { isOpen: true, seats: 1 });
    const { ada, bob } = await world.together({
      ada: (kv) => pad(kv).then(() => enrol(kv, "ada", isFixed)),
      bob: (kv) => pad(kv).then(() => enrol(kv, "bob", isFixed)),
    });
    assert(!(ada && bob));
  },
};

const removed: Specimen = {
  cause: "unchecked-read",
  async test(world, { isFixed, pad }) {
    await world.kv.atomic().set(["course"], { isOpen: true, seats: 5 }).set(["roster"], ["eve"]).commit();
    await world.together({
      ada: (kv) => pad(kv).then(() => enrol(kv, "ada", isFixed)),
      dean: (kv) => kv.atomic().set(["course"], { isOpen: false }).delete(["roster"]).commit(),
    });
    assert.equal((await world.kv.get(["roster"])).value, null);
  },
};

const cart: Specimen = {
  cause: "lost-update",
  async test(world, { isFixed, pad }) {
    await world.kv.set(["cart"], 1);
    const change = async (kv: Kv, next: (quantity: number) => number) => {
      await retrying(async () => {
        const entry = await kv.get<number>(["cart"]);
        return committed(checking(kv, isFixed, entry).set(["cart"], next(entry.value ?? 0)));
      });
      return `${(await kv.get(["cart"])).value},${(await kv.get(["cart"])).value}`;
    };
    const { a, b } = await world.together({
      a: (kv) => pad(kv).then(() => change(kv, () => 0)),
      b: (kv) => change(kv, (quantity) => quantity + 3),
    });
    assert(!(b === "4,4" && ["0,4", "4,4"].includes(a)));
  },
};

const feed: Specimen = {
  cause: "stale-read",
  async test(world, { isFixed, pad }) {
    const posts = async (kv: Kv) =>
      (await Array.fromAsync(kv.list({ prefix: ["post"] }, { consistency: isFixed ? "strong" : "eventual" }))).length;
    let viewed = 0;
    await world.together({
      author: (kv) => kv.set(["post", 1], "a").then(() => kv.set(["post", 2], "b")),
      timeline: async (kv) => {
        await pad(kv);
        viewed = await posts(kv);
      },
      feed: async (kv) => {
        await kv.set(["follows"], true);
        const before = viewed;
        assert((await posts(kv)) >= before);
      },
    });
  },
};

const transfer = (fault: "resend" | "unknown", cause: string): Specimen => ({
  cause,
  faults: [fault],
  async test(world, { isFixed, pad }) {
    await world.kv.set(["balance"], 100);
    const pay = (kv: Kv, id: string) =>
      retrying(async () => {
        const [balance, receipt] = await kv.getMany<[number, true]>([["balance"], ["receipt", id]]);
        const write = kv
          .atomic()
          .check(balance)
          .set(["balance"], (balance.value ?? 0) - 10)
          .set(receipt.key, true);
        return isFixed && receipt.value ? undefined : committed(write).catch(() => RETRY);
      });
    await world.together({ payer: (kv) => pad(kv).then(() => pay(kv, crypto.randomUUID())) });
    assert.equal((await world.kv.get(["balance"])).value, 90);
  },
});

const revokedSession: Specimen = {
  cause: "stale-read",
  async test(world, { isFixed, pad }) {
    await world.kv.set(["session", "s"], "ada");
    const find = async (kv: Kv) =>
      (isFixed ? null : (await kv.get(["session", "s"], { consistency: "eventual" })).value) ??
      (await kv.get(["session", "s"])).value;
    const { ada } = await world.together({
      ada: (kv) =>
        pad(kv)
          .then(() => kv.delete(["session", "s"]))
          .then(() => find(kv)),
    });
    assert.equal(ada, null);
  },
};

const lockedHandlers: Specimen = {
  cause: "message-order",
  async test(world, { isFixed, pad }) {
    const { kv } = world;
    void kv.listenQueue(async (sequence: number) => {
      const lock = () =>
        kv
          .atomic()
          .check({ key: ["lock"], versionstamp: null })
          .set(["lock"], true)
          .commit();
      for (let isDone = false; !isDone;) {
        while (!(await lock()).ok) {
          await wait(50);
        }
        const log = (await kv.get<number[]>(["log"])).value ?? [];
        const isEarly = isFixed && sequence > log.length + 1;
        if (!isEarly && !log.includes(sequence)) {
          await kv.set(["log"], [...log, sequence]);
        }
        await kv.delete(["lock"]);
        isDone = !isEarly;
        await wait(70);
      }
    });
    await world.together({
      sender: (own) =>
        pad(own)
          .then(() => own.enqueue(1))
          .then(() => own.enqueue(2)),
    });
    assert.deepEqual((await kv.get(["log"])).value, [1, 2]);
  },
};

const twoCommits = (fault: "unknown" | "crash", cause: string): Specimen => ({
  cause,
  faults: [fault],
  async test(world, { isFixed, pad }) {
    const order = async (kv: Kv) => {
      await pad(kv);
      await (isFixed
        ? kv.atomic().set(["order"], 1).set(["invoice"], 1).commit()
        : kv.set(["order"], 1).then(() => kv.set(["invoice"], 1)));
    };
    await world.together({ shop: (kv) => order(kv).catch(() => undefined) });
    const [first, second] = await world.kv.getMany([["order"], ["invoice"]]);
    assert.equal(first.value, second.value);
  },
});

const redelivered: Specimen = {
  cause: "redelivery",
  async test(world, { isFixed, pad }) {
    const { kv } = world;
    void kv.listenQueue(async (id: string) => {
      await checking(kv, isFixed, { key: ["done", id], versionstamp: null })
        .set(["done", id], 1)
        .sum(["sent"], 1n)
        .commit();
    });
    await world.together({ shop: (own) => pad(own).then(() => own.enqueue("mail", { delay: 5_000 })) });
    assert.equal((await kv.get<{ value: bigint }>(["sent"])).value?.value, 1n);
  },
};

const skippedState: Specimen = {
  cause: "skipped-state",
  async test(world, { isFixed, pad }) {
    const { display } = await world.together({
      counter: (kv) =>
        pad(kv)
          .then(() => kv.set(["n"], 1))
          .then(() => kv.set(["n"], 2)),
      display: async (kv) => {
        let total: number | undefined;
        for await (const [entry] of kv.watch<[number]>([["n"]])) {
          total = isFixed || total === undefined ? (entry.value ?? 0) : total + 1;
          if (entry.value === 2) {
            break;
          }
        }
        return total;
      },
    });
    assert.equal(display, 2);
  },
};

const lateExpiry: Specimen = {
  cause: "late-expiry",
  async test(world, { isFixed, pad }) {
    await world.kv.set(["code"], Date.now() + 60_000, { expireIn: 60_000 });
    await world.advance(61_000);
    const { user } = await world.together({
      user: async (kv) => {
        await pad(kv);
        const { value } = await kv.get<number>(["code"]);
        return value !== null && (!isFixed || value > Date.now());
      },
    });
    assert.equal(user, false);
  },
};

const boundedRead: Specimen = {
  cause: "stale-read",
  async test(world, { isFixed, pad }) {
    const { ada } = await world.together({
      ada: async (kv) => {
        await pad(kv).then(() => kv.set(["flag"], 1));
        await wait(isFixed ? 500 : 400);
        return (await kv.get(["flag"], { consistency: { level: "bounded", maxStalenessMs: 500 } })).value;
      },
    });
    assert.equal(ada, 1);
  },
};

const newSession: Specimen = {
  cause: "stale-read",
  async test(world, { isFixed, pad }) {
    const { ada } = await world.together({
      ada: async (kv) => {
        await pad(kv).then(() => kv.set(["cart"], 1));
        return (await kv.session(isFixed ? { bookmark: kv.bookmark } : {}).get(["cart"])).value;
      },
    });
    assert.equal(ada, 1);
  },
};

const lostParent: Specimen = {
  cause: "failover",
  faults: ["failover"],
  async test(world, { isFixed, pad }) {
    await world.together({
      ada: async (kv) => {
        await pad(kv);
        const { versionstamp } = await kv.set(["team"], 1);
        await checking(kv, isFixed, { key: ["team"], versionstamp })
          .set(["member"], 1)
          .commit();
      },
    });
    const [team, member] = await world.kv.getMany([["team"], ["member"]]);
    assert(member.value === null || team.value !== null);
  },
};

export const ASSERTED_SPECIMENS: Readonly<Record<string, Specimen>> = {
  stack,
  overflow,
  removed,
  cart,
  feed,
  "resent transfer": transfer("resend", "resend"),
  "retried transfer": transfer("unknown", "unknown-outcome"),
  "revoked session": revokedSession,
  "handlers that poll for a lock": lockedHandlers,
  "second commit fails": twoCommits("unknown", "unknown-outcome"),
  "crash between commits": twoCommits("crash", "crash"),
  "redelivered message": redelivered,
  "skipped state": skippedState,
  "late expiry": lateExpiry,
  "bounded read": boundedRead,
  "session without a bookmark": newSession,
  "parent lost in a failover": lostParent,
};
