// Starts counter.mjs as the pod `counter`, outside the namespaces of the regions.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { IMAGE } from "./save-images.ts";
import type { TestCluster } from "./test-cluster.ts";

/** Returns once it is connected. @param keys a directory that `kvorum cert` wrote */
export async function startCounter(cluster: TestCluster, keys: string): Promise<void> {
  await cluster.kubectl("label namespace default kvorum/clients=true");
  await cluster.kubectl(`create configmap authority --from-file=${keys}/ca.crt`);
  const container = {
    name: "counter",
    image: IMAGE,
    workingDir: "/",
    command: ["node", "--input-type=module", "--eval", readFileSync(join(import.meta.dirname, "counter.mjs"), "utf8")],
    env: [
      { name: "KVORUM_TOKEN", value: readFileSync(join(keys, "root.token"), "utf8").trim() },
      { name: "KVORUM_TLS_CA", value: "/authority/ca.crt" },
    ],
    volumeMounts: [{ name: "authority", mountPath: "/authority" }],
    startupProbe: { exec: { command: ["test", "-f", "/tmp/connected"] }, periodSeconds: 2, failureThreshold: 100 },
  };
  const spec = {
    restartPolicy: "Never",
    containers: [container],
    volumes: [{ name: "authority", configMap: { name: "authority" } }],
  };
  await cluster.create([{ apiVersion: "v1", kind: "Pod", metadata: { name: "counter" }, spec }]);
  await cluster.wait("pod/counter --for=condition=Ready");
}
