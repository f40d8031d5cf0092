// An example is a short program with two clients of one store: one near the data and one far away.
import type { Kv, KvReadOptions } from "kvorum";

/** The environment that an example runs in. */
export interface Stage {
  /** A client near the primary region. */
  readonly near: Kv;
  /** A client in Singapore. On the embedded store it uses the same, single replica. */
  readonly far: Kv;
  readonly say: (line: string) => void;
}

export interface Example {
  readonly title: string;
  readonly run: (stage: Stage) => Promise<void>;
}

/**
 * Shows what users in Singapore see right after a write: first an eventual read from their nearest replica, then
 * the same read in the writer's session, which waits until that replica has caught up with the writer.
 */
export async function readFromRemoteRegion<T>(
  { near, far, say }: Stage,
  what: string,
  read: (kv: Kv, options: KvReadOptions) => Promise<T>,
): Promise<T> {
  const atOnce = await read(far, { consistency: "eventual" });
  const caughtUp = await read(far.session({ bookmark: near.bookmark }), { consistency: "session" });
  const isStale = JSON.stringify(atOnce) !== JSON.stringify(caughtUp);
  say(`Singapore, eventual: ${what} ${JSON.stringify(atOnce)}${isStale ? ": the writes have not replicated yet" : ""}`);
  if (isStale) {
    say(`Singapore, in the writer's session: ${what} ${JSON.stringify(caughtUp)}`);
  }
  return caughtUp;
}
