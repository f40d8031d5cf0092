// A bank workload with its own record of every commit, to compare a restored state with.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ObjectStore } from "@kvorum/backup";
import { parseTarget } from "@kvorum/backup";
import { openArchivePoint, prepareRestoredStore } from "@kvorum/backup/restore";
import type { Prng } from "@kvorum/base";
import { openKv } from "@kvorum/embedded";
import type { Kv } from "@kvorum/sdk";
import { afterAll, expect } from "vitest";

const CLIENTS = [0, 1, 2, 3];
const DIRECTORIES: string[] = [];
afterAll(() => {
  for (const directory of DIRECTORIES) {
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  }
});

const OPENING = [100, 100, 100];

/** Each client transfers among three accounts of its own, so that its commits alone determine their balances. */
export class Bank {
  /** By versionstamp. A commit whose outcome was unknown is added when it is read. */
  readonly commits = new Map<string, { readonly client: number; readonly balances: readonly number[] }>();

  /** The clients run concurrently, so their commits share log entries. */
  async transfer(kv: Kv, random: Prng, rounds: number): Promise<void> {
    await Promise.all(
      CLIENTS.map(async (client) => {
        for (let round = 0; round < rounds; round++) {
          await this.#transfer(kv, client, random).catch(() => undefined);
        }
      }),
    );
  }

  async #transfer(kv: Kv, client: number, random: Prng): Promise<void> {
    const accounts = await kv.getMany(OPENING.map((_, account) => ["account", client, account]));
    const balances = accounts.map(({ value }, account) => Number(value ?? OPENING[account]));
    const versionstamp = accounts[0]?.versionstamp ?? null;
    if (versionstamp !== null) {
      this.commits.set(versionstamp, { client, balances });
    }
    const [from, amount] = [Math.floor(random.float() * 3), 1 + Math.floor(random.float() * 20)];
    const next = balances.map((balance, at) => balance + (at === from ? -amount : at === (from + 1) % 3 ? amount : 0));
    const atomic = kv.atomic().check(...accounts);
    const result = await next.reduce((all, balance, at) => all.set(["account", client, at], balance), atomic).commit();
    if (result.ok) {
      this.commits.set(result.versionstamp, { client, balances: next });
    }
  }

  /** @param forkIndex the last index of epoch 0 that the later epoch has */
  async expectRestored(store: ObjectStore, target: string, forkIndex: number): Promise<void> {
    const isBefore = (versionstamp: string): boolean =>
      versionstamp <= target && (epochOf(versionstamp) === epochOf(target) || indexOf(versionstamp) <= forkIndex);
    const expected = CLIENTS.flatMap((client) => {
      const own = [...this.commits].filter(
        ([versionstamp, commit]) => commit.client === client && isBefore(versionstamp),
      );
      const [versionstamp, last] = own.sort(([a], [b]) => (a < b ? -1 : 1)).at(-1) ?? [];
      return last?.balances.map((value, account) => ({ key: ["account", client, account], value, versionstamp })) ?? [];
    });
    const { entries, point } = await readRestored(store, target, ["account"]);
    expect(entries, target).toEqual(expected);
    expect(point).toMatchObject({
      isDigestVerified: true,
      isBranch: epochOf(target) === 0 && indexOf(target) > forkIndex,
    });
  }
}

export const epochOf = (versionstamp: string): number => Number.parseInt(versionstamp.slice(0, 4), 16);
export const indexOf = (versionstamp: string): number => Number.parseInt(versionstamp.slice(4, 16), 16);

export async function readRestored(store: ObjectStore, to: string | undefined, prefix: readonly string[]) {
  const startDirectory = mkdtempSync(join(tmpdir(), "kvorum-restored-"));
  // A store is still closing after `close` has returned.
  DIRECTORIES.push(startDirectory);
  const { signal } = new AbortController();
  const open = (directory: string) =>
    openArchivePoint(store, parseTarget(to, Date.now()), { directory, signal, onProgress: () => {} });
  const { point } = await prepareRestoredStore({
    open,
    startDirectory,
    dataDirectory: "data",
    signal,
    onProgress: () => {},
  });
  await using kv = await openKv(join(startDirectory, "data"));
  const entries = await Array.fromAsync(kv.list({ prefix }), ({ key, value, versionstamp }) => ({
    key,
    value,
    versionstamp,
  }));
  return { entries, point };
}
