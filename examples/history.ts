// History: every version of a document is kept under the versionstamp of its commit, which the store appends to
// the key. Key order is therefore commit order, across all clients and regions.
import type { Kv, KvReadOptions } from "kvorum";
import { type Example, readFromRemoteRegion } from "./support/example.ts";

/** Writes the current text and its history entry in one commit. */
export async function saveText(kv: Kv, id: string, text: string): Promise<void> {
  await kv.atomic().set(["texts", id], text).set(["texts_history", id, kv.commitVersionstamp()], text).commit();
}

/** Oldest first. */
export async function versionsOf(kv: Kv, id: string, options?: KvReadOptions): Promise<readonly string[]> {
  const versions = await Array.fromAsync(kv.list<string>({ prefix: ["texts_history", id] }, options));
  return versions.map(({ value }) => value);
}

/** Returns the text as of the commit with this versionstamp, or null if it did not exist yet. */
export async function textAsOf(kv: Kv, id: string, versionstamp: string): Promise<string | null> {
  const end = `${versionstamp}\0`;
  const selector = { start: ["texts_history", id], end: ["texts_history", id, end] };
  const [latest] = await Array.fromAsync(kv.list<string>(selector, { limit: 1, reverse: true }));
  return latest?.value ?? null;
}

export const history: Example = {
  title: "History by versionstamp",
  run: async (stage) => {
    const { near, far, say } = stage;
    await saveText(near, "letter", "Dear Charles");
    const { versionstamp } = await near.get(["texts", "letter"]);
    await saveText(far, "letter", "Dear Charles, thank you");
    await saveText(near, "letter", "Dear Charles, thank you for the engine");
    for (const [number, text] of (await versionsOf(near, "letter")).entries()) {
      say(`version ${number + 1}: ${text}`);
    }
    say(`as of the first commit: ${await textAsOf(near, "letter", versionstamp ?? "")}`);
    await readFromRemoteRegion(
      stage,
      "versions",
      async (kv, options) => (await versionsOf(kv, "letter", options)).length,
    );
    say("A lagging replica has a prefix of the versions: fewer, but the same ones in the same order.");
  },
};
