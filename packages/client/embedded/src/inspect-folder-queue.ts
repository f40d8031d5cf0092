// The queue of a store on disk. It is read from the chunks of a backup, which every holder that shares its store can send.
import { createPrng } from "@kvorum/base";
import { type QueueContents, scanQueue, validateDatabaseName } from "@kvorum/kv";
import { createMemoryDisk, openMemoryStores } from "@kvorum/storage";
import { readFolderState } from "./local-store.ts";

/** @throws KvorumError invalid_argument; and as readFolderState */
export async function inspectFolderQueue(
  directory: string,
  query: { readonly database: string; readonly messagesMax: number; readonly nowMs: number },
): Promise<QueueContents> {
  validateDatabaseName(query.database);
  await using stores = openMemoryStores(createMemoryDisk({ random: createPrng(0) }));
  for await (const { rows } of readFolderState(directory)) {
    stores.state.transact((writer) => {
      for (const { table, key, value } of rows.filter((row) => row.table === "queue" || row.table === "databases")) {
        writer.put(table, key, value);
      }
    });
  }
  const scan = scanQueue(stores.state, query);
  for (let step = scan.next(); ; step = scan.next()) {
    if (step.done) {
      return step.value;
    }
  }
}
