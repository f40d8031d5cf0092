// The etcd benchmark program: runs the same tasks as the cluster client, against the given etcd node.
import { KvorumError } from "@kvorum/base";
import { measureClosedLoop } from "../closed-loop.ts";
import { serveProgramTasks } from "../workload/serve-program-tasks.ts";
import { spreadOver } from "../workload/spread-keys.ts";
import { EtcdClient } from "./etcd-client.ts";

const [, , url = ""] = process.argv;
const client = new EtcdClient(url);

await serveProgramTasks(({ operation, inFlight, durationMs, operationsMin, keys, valueBytes }) => {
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
