// The application's main store becomes the default database, which a setup may have filled, and which the consistency check verifies.
import type { Operation } from "@kvorum/kv";
import type { ScriptHost } from "@kvorum/script-host";
import type { KvObserver } from "@kvorum/sdk";

export function redirectMainStore(observer: KvObserver, stores: ScriptHost["stores"]): KvObserver {
  const isMain = (database = ""): boolean => stores.isMain(database) && database !== "";
  const redirect = (operation: Operation): Operation => {
    if (operation.kind === "commit") {
      return isMain(operation.write.database)
        ? { ...operation, write: { ...operation.write, database: "" } }
        : operation;
    }
    return "database" in operation && isMain(operation.database) ? { ...operation, database: "" } : operation;
  };
  return { ...observer, roundTrip: (operation, call, send) => observer.roundTrip(redirect(operation), call, send) };
}
