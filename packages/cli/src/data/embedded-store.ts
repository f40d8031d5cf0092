// An embedded store as the source or target of export, import and backup. The store's code is loaded only when one is named, so
// that commands on a cluster start sooner.
import { existsSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { KvorumError } from "@kvorum/base";
import { listForeignFiles } from "@kvorum/cluster";
import type { StateChunk } from "@kvorum/protocol";
import type { Submitter } from "@kvorum/sdk";
import { refuseUnfinishedRestore } from "@kvorum/storage";
import { Option } from "commander";
import type { CliContext } from "../frame/cli-context.ts";
import { type ClientOptions, withSubmitter } from "../frame/client.ts";

export interface StoreOptions {
  readonly embedded?: string;
  readonly cluster?: string;
}

export function embeddedOption(): Option {
  return new Option("--embedded <path>", "use the embedded store at this path instead of a cluster").conflicts([
    "cluster",
    "region",
    "datacenter",
  ]);
}

/**
 * The directory of the store that --embedded or --cluster names; undefined if a cluster is meant.
 * @param mayCreate a missing or empty directory becomes a new store
 * @throws KvorumError invalid_argument, data_mismatch — there is no store at the path of --embedded
 */
export async function findStore(
  { directory: startDirectory }: CliContext,
  { embedded, cluster }: StoreOptions,
  { mayCreate }: { readonly mayCreate: boolean },
): Promise<string | undefined> {
  if (embedded === undefined) {
    return cluster !== undefined && hasStoreIdentity(resolve(startDirectory, cluster))
      ? resolve(startDirectory, cluster)
      : undefined;
  }
  const path = resolve(startDirectory, embedded);
  const stats = statSync(path, { throwIfNoEntry: false });
  // A program that calls Deno.openKv has a file there, which points to the directory.
  const isPointer = stats?.isFile() === true && (stats.size > 0 || mayCreate);
  const directory = isPointer ? (await import("./embedded-exports.ts")).storeFolderOf(path) : path;
  if (hasStoreIdentity(directory) || (mayCreate && listForeignFiles(directory).length === 0)) {
    return directory;
  }
  refuseUnfinishedRestore(directory);
  const found = stats === undefined ? "nothing is there" : "it holds something else, and was left unchanged";
  throw new KvorumError("invalid_argument", `--embedded: ${embedded} is not an embedded store: ${found}`);
}

/**
 * Runs `work` on the store or cluster that the options name.
 * @param work is also given an id that stays the same for that store or cluster
 * @throws KvorumError data_locked — a program has the store open; and as findStore and withSubmitter do
 */
export async function withStoreOrCluster<T>(
  context: CliContext,
  options: ClientOptions & StoreOptions & { readonly mayCreate: boolean },
  work: (submitter: Submitter, id: string) => Promise<T>,
): Promise<T> {
  const directory = await findStore(context, options, options);
  if (directory === undefined) {
    return await withSubmitter(context, options, (submitter, { id }) => work(submitter, id));
  }
  const { submitter } = await openStore(directory);
  try {
    return await work(submitter, directory);
  } finally {
    submitter.close();
  }
}

/** The store's state, as a node sends its own for a backup. */
export async function* readStoreState(directory: string): AsyncGenerator<StateChunk> {
  const [{ STORE_IDENTITY }, { readState }] = await Promise.all([
    import("./embedded-exports.ts"),
    import("@kvorum/node/state-reading"),
  ]);
  const { submitter, replica } = await openStore(directory);
  try {
    yield* readState({ ...STORE_IDENTITY, replica, state: replica.state });
  } finally {
    submitter.close();
  }
}

async function openStore(directory: string): ReturnType<typeof import("./embedded-exports.ts").openFolderReplica> {
  const { openFolderReplica } = await import("./embedded-exports.ts");
  return await openFolderReplica(directory).catch((cause: unknown) => {
    const { code, message, details } = KvorumError.from(cause);
    // The further lines are advice for applications, which begins with a backup.
    throw code === "data_locked"
      ? new KvorumError(code, message.replace(/\n.*/s, ""), {
          details,
          remedy: "stop the program that has the store open",
        })
      : cause;
  });
}

/** A node's data directory has one too; opening it as a store is refused. */
function hasStoreIdentity(directory: string): boolean {
  return existsSync(join(directory, "identity.json"));
}
