import { AsyncLocalStorage } from "node:async_hooks";
import { mustExist } from "@kvorum/base";
import {
  checkHistory,
  createHistoryRecorder,
  type HistoryEvent,
  type HistoryRecorder,
  type LogCommit,
  type ReplicatedLog,
} from "@kvorum/checker";
import type { Kv, KvEntryMaybe } from "@kvorum/sdk";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { explore, type World } from "../index.ts";
import { context } from "../run/run.ts";

const KEYS = ["a", "b"];
const STALENESS_MS = 10;

type Call =
  | { readonly kind: "read"; readonly level: "strong" | "session" | "bounded" | "eventual" }
  | { readonly kind: "set" | "delete" | "checked set"; readonly key: string }
  | { readonly kind: "wait" };

const call = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant("read"),
      level: fc.constantFrom("strong", "session", "bounded", "eventual"),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({ kind: fc.constantFrom("set", "delete", "checked set"), key: fc.constantFrom(...KEYS) }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("wait") }) },
);
const programs = fc.array(fc.array(call, { minLength: 3, maxLength: 6 }), { minLength: 2, maxLength: 3 });

interface Client {
  readonly name: string;
  readonly kv: Kv;
  readonly world: World;
  readonly recorder: HistoryRecorder;
  readonly commits: LogCommit[];
}

async function perform({ name, kv, world, recorder, commits }: Client, calls: readonly Call[]): Promise<void> {
  let entries: readonly KvEntryMaybe<string>[] = [];
  for (const [i, next] of calls.entries()) {
    if (next.kind === "wait") {
      await world.advance(STALENESS_MS);
    } else if (next.kind === "read") {
      const { level } = next;
      const bound = level === "bounded" ? { maxStalenessMs: STALENESS_MS } : {};
      const session = level === "session" ? { session: name } : {};
      const open = recorder.invoke({ client: name, f: "read", keys: KEYS, consistency: level, ...bound, ...session });
      const consistency = level === "bounded" ? { level, maxStalenessMs: STALENESS_MS } : level;
      const found = await kv
        .getMany<[string, string]>([["a"], ["b"]], { consistency })
        .catch(({ code }) => open.fail({ error: code }));
      if (found) {
        entries = found;
        const reads = found.map(({ key, value, versionstamp }) => ({ key: String(key[0]), value, versionstamp }));
        open.ok({ f: "read", reads, provenance: { ...found[0].provenance, incarnation: 0 } });
      }
    } else {
      const { key } = next;
      const value = `${name}${i}`;
      const versionstamp = entries[KEYS.indexOf(key)]?.versionstamp ?? null;
      const checks = next.kind === "checked set" ? [{ key, versionstamp }] : [];
      const mutations = [
        next.kind === "delete" ? ({ kind: "delete", key } as const) : ({ kind: "set", key, value } as const),
      ];
      const open = recorder.invoke({ client: name, session: name, f: "commit", mutations, checks });
      const write = kv.atomic().check(...checks.map((check) => ({ ...check, key: [key] })));
      const result = await (next.kind === "delete" ? write.delete([key]) : write.set([key], value))
        .commit()
        .catch(({ code }) => open.info(code));
      if (result?.ok) {
        open.ok({ f: "commit", versionstamp: result.versionstamp });
        commits.push({ versionstamp: result.versionstamp, mutations, commitId: null, committedAtNs: null });
      } else if (result) {
        open.fail({ failedChecks: [0] });
      }
    }
  }
}

/** @param forkIndex the last index of epoch 0 that survived */
function logAfterFailover(commits: readonly LogCommit[], forkIndex: number): ReplicatedLog {
  const after = `0000${forkIndex.toString(16).padStart(12, "0")}ffff`;
  const until = "0000".padEnd(20, "f");
  const isLost = ({ versionstamp }: LogCommit): boolean => after < versionstamp && versionstamp <= until;
  return {
    commits: commits.filter((commit) => !isLost(commit)),
    branches: [{ after, until, commits: commits.filter(isLost) }],
  };
}

test("model: every generated history passes the consistency checkers", async () => {
  const passed = new Set<string>();
  const checkRun = async (world: World, calls: readonly (readonly Call[])[]): Promise<void> => {
    const events: HistoryEvent[] = [];
    const commits: LogCommit[] = [];
    const nowMs = AsyncLocalStorage.bind(() => performance.now());
    const recorder = createHistoryRecorder({
      sink: (event) => events.push(event),
      nowNs: () => nowMs() * 1e6 + events.length,
    });
    const actors = calls.map((own, i) => [
      `c${i}`,
      (kv: Kv) => perform({ name: `c${i}`, kv, world, recorder, commits }, own),
    ]);
    await world.together({ ...Object.fromEntries(actors), reader: (kv: Kv) => kv.get(["other"]) });
    const { snapshots } = mustExist(context.getStore(), "a run").run.store.log;
    const forkIndex = snapshots.findLastIndex(({ epoch }) => epoch === 0);
    const log = world.injected?.fault === "failover" ? logAfterFailover(commits, forkIndex) : null;
    const certificate = new Set(log?.branches[0]?.commits.map(({ versionstamp }) => versionstamp));
    const { violations, reports } = checkHistory(events, { log, certificate, clockErrorMs: 0 });
    expect(violations.map(({ message }) => message)).toEqual([]);
    for (const { checker } of reports.filter(({ status }) => status === "passed")) {
      passed.add(checker);
    }
  };
  await fc.assert(
    fc.property(programs, fc.subarray(["unknown", "failover"] as const), fc.nat(), async (calls, faults, seed) => {
      await explore((world) => checkRun(world, calls), { runs: 16, faults, seed });
    }),
    { numRuns: 15, endOnFailure: true },
  );
  expect([...passed]).toEqual(
    expect.arrayContaining([
      "strict-serializability",
      "session",
      "bounded-staleness",
      "consistent-prefix",
      "durability",
    ]),
  );
});
