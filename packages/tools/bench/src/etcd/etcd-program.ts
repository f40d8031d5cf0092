// The etcd benchmark program: runs the same tasks as the cluster client, against the given etcd node.
import { KvorumError } from "@kvorum/base";
import { measureClosedLoop } from "../closed-loop.ts";
import { serveTasks } from "../process/serve-tasks.ts";
import { type StoreTask, spreadOver } from "../store-task.ts";
import { EtcdClient } from "./etcd-client.ts";

const [, , url = ""] = process.argv;
const client = new EtcdClient(url);

await serveTasks<StoreTask>(({ operation, inFlight, durationMs, operationsMin, keys, valueBytes }) => {
  const value = Buffer.alloc(valueBytes, 1);
  const put = (key: string): Promise<void> => client.put(key, value);
  const get = async (key: string): Promise<void> => {
    const bytes = await client.get(key, { serializable: operation === "get_eventual" });
    if (bytes < valueBytes) {
      throw new KvorumError(
        "internal",
        `etcd has no value of ${valueBytes} bytes for ${key}: the keys are not all set yet`,
      );
    }
  };
  const touch = operation === "set" ? put : get;
  return measureClosedLoop({
    inFlight,
    durationMs,
    operationsMin,
    operation: (number) => touch(`bench/${spreadOver(keys, number)}`),
  });
});
