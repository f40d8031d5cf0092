// Prints the --host options of `kvorum cert` for settings/cluster.json: each datacenter's own name, and its region's Service.
import { readFileSync } from "node:fs";

const { datacenters } = JSON.parse(readFileSync(new URL("settings/cluster.json", import.meta.url), "utf8"));
for (const { datacenter, region, host } of datacenters) {
  const service = `kvorum.kvorum-${region}.svc`;
  for (const name of [host, service, `${service}.cluster.local`]) {
    process.stdout.write(`--host=${datacenter}=${name}\n`);
  }
}
