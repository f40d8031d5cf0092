// Common mistakes of Deno KV applications that show without an assertion.
import type { Kv, KvKey } from "kvorum";
import { checking, committed, type PairSpecimen, retrying } from "./specimen.ts";

function update<T>(kv: Kv, isFixed: boolean, key: KvKey, change: (value: T) => T): Promise<unknown> {
  return retrying(async () => {
    const entry = await kv.get<T>(key);
    return entry.value === null ? false : committed(checking(kv, isFixed, entry).set(key, change(entry.value)), true);
  });
}

export const PAIR_SPECIMENS: Readonly<Record<string, PairSpecimen>> = {
  "single-use token": {
    finding: "race double-delete",
    create: (isFixed) => ({
      setup: (kv) => kv.set(["token", "t"], "ada"),
      actions: {
        redeem: (kv) =>
          retrying(async () => {
            const token = await kv.get(["token", "t"]);
            return token.value && committed(checking(kv, isFixed, token).delete(token.key), token.value);
          }),
      },
    }),
  },
  "two fields of a record": {
    finding: "race lost-update",
    create: (isFixed) => ({
      setup: (kv) => kv.set(["user"], { isPaid: false, seenAt: new Date() }),
      actions: {
        pay: (kv) => update<object>(kv, isFixed, ["user"], (user) => ({ ...user, isPaid: true })),
        visit: (kv) => update<object>(kv, isFixed, ["user"], (user) => ({ ...user, seenAt: new Date() })),
      },
    }),
  },
  "orphaned index row": {
    finding: "race lost-update",
    create: (isFixed) => ({
      setup: (kv) => kv.atomic().set(["user"], "s0").set(["by_session", "s0"], "ada").commit(),
      actions: {
        signIn: (kv) =>
          retrying(async () => {
            const user = await kv.get<string>(["user"]);
            const id = crypto.randomUUID();
            const write = checking(kv, isFixed, user).delete(["by_session", `${user.value}`]);
            return committed(write.set(["user"], id).set(["by_session", id], "ada"), id);
          }),
      },
    }),
  },
  "check without a retry": {
    finding: "conflict failed-check",
    create: (isFixed) => ({
      actions: {
        vote: (kv) =>
          retrying(async () => {
            const votes = await kv.get<number>(["votes"]);
            const result = await committed(
              kv
                .atomic()
                .check(votes)
                .set(votes.key, (votes.value ?? 0) + 1),
            );
            if (result !== undefined && !isFixed) {
              throw new Error("Failed to vote");
            }
            return result;
          }),
      },
    }),
  },
  "ignored result of a commit": {
    finding: "race failed-check",
    create: (isFixed) => ({
      setup: (kv) => kv.set(["votes"], 0),
      actions: {
        vote: async (kv) => {
          const votes = await kv.get<number>(["votes"]);
          await (isFixed
            ? update<number>(kv, true, votes.key, (n) => n + 1)
            : kv
                .atomic()
                .check(votes)
                .set(votes.key, (votes.value ?? 0) + 1)
                .commit());
        },
      },
    }),
  },
  "deleted record returns": {
    finding: "race resurrection",
    create: (isFixed) => ({
      setup: (kv) => kv.set(["post"], "draft"),
      actions: { edit: (kv) => update(kv, isFixed, ["post"], () => "final"), remove: (kv) => kv.delete(["post"]) },
    }),
  },
  "lost increment": {
    finding: "race lost-update",
    create: (isFixed) => ({
      setup: (kv) => kv.set(["views"], 0),
      actions: { view: (kv) => update<number>(kv, isFixed, ["views"], (n) => n + 1) },
    }),
  },
  "removal counted twice": {
    finding: "race double-delete",
    create: (isFixed) => ({
      setup: (kv) => kv.set(["vote"], true),
      actions: {
        unvote: (kv) =>
          retrying(async () => {
            const vote = await kv.get(["vote"]);
            return vote.value
              ? committed(checking(kv, isFixed, vote).delete(vote.key).sum(["removed"], 1n))
              : undefined;
          }),
      },
    }),
  },
  "record and index in two commits": {
    finding: "race split-write",
    create: (isFixed) => ({
      actions: {
        create: async (kv) => {
          await (isFixed
            ? kv.atomic().set(["link"], 1).set(["by_owner"], 1).commit()
            : kv.set(["link"], 1).then(() => kv.set(["by_owner"], 1)));
        },
        remove: (kv) => kv.atomic().delete(["link"]).delete(["by_owner"]).commit(),
      },
    }),
  },
  "rate limiter adds, then reads": {
    finding: "race read-after-write",
    create: (isFixed) => ({
      actions: {
        request: (kv) =>
          retrying(async () => {
            if (!isFixed) {
              await kv.atomic().sum(["hits"], 1n).commit();
            }
            const hits = await kv.get<{ value: bigint }>(["hits"]);
            const count = hits.value?.value ?? 0n;
            return isFixed ? committed(kv.atomic().check(hits).sum(hits.key, 1n), count < 1n) : count <= 1n;
          }),
      },
    }),
  },
  "eventual read after a write": {
    finding: "stale-read stale-read",
    create: (isFixed) => ({
      actions: {
        publish: async (kv) => {
          await kv.set(["page"], "hello");
          return (await kv.get(["page"], { consistency: isFixed ? "strong" : "eventual" })).value;
        },
      },
    }),
  },
};
