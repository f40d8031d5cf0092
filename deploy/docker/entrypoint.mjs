// The container's entry point: `datacenter` runs one datacenter, and any other first argument runs the CLI.
//
// Both handle SIGTERM and SIGINT, so they can run as PID 1. An init (`docker run --init`, `init: true`) is still
// better, because PID 1 must also reap orphans, which Node does not do.
import { programs } from "./programs.mjs";

const [first, ...rest] = process.argv.slice(2);
const isDatacenter = first === undefined || first === "datacenter";
if (isDatacenter && isForTryingOut()) {
  process.env.KVORUM_UNPROTECTED ??= "anybody-may-read-and-write";
}
process.argv.splice(2, process.argv.length, ...(isDatacenter ? rest : [first, ...rest]));
await import((isDatacenter ? programs.datacenter : programs.commandLine).href);

/** By default the image runs one datacenter for a laptop or CI job. Any topology or security setting disables this. */
function isForTryingOut() {
  const isSet = (name) => /^(?:KVORUM_|--)(?:config|tls|root)/i.test(name) || name.startsWith("--topology");
  return (
    process.env.KVORUM_TOPOLOGY === "/app/deploy/docker/single.yaml" &&
    ![...Object.keys(process.env), ...rest].some(isSet)
  );
}
