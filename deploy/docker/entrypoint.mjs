// What the container runs, by its first argument: `datacenter` is one datacenter, anything else is the command line.
//
// Both end by themselves at SIGTERM and SIGINT, so they may be process 1 as well. An init (`docker run --init`, `init: true`)
// is still better: process 1 is also asked to collect orphans, which Node does not do.
import { programs } from "./programs.mjs";

const [first, ...rest] = process.argv.slice(2);
const isDatacenter = first === undefined || first === "datacenter";
if (isDatacenter && isForTryingOut()) {
  process.env.KVORUM_UNPROTECTED ??= "anybody-may-read-and-write";
}
process.argv.splice(2, process.argv.length, ...(isDatacenter ? rest : [first, ...rest]));
await import((isDatacenter ? programs.datacenter : programs.commandLine).href);

/** The image as it comes is one datacenter for a laptop or a CI job. Whoever gives it a topology, or half of a protection, speaks for it. */
function isForTryingOut() {
  const isSet = (name) => /^(?:KVORUM_|--)(?:config|tls|root)/i.test(name) || name.startsWith("--topology");
  return (
    process.env.KVORUM_TOPOLOGY === "/app/deploy/docker/single.yaml" &&
    ![...Object.keys(process.env), ...rest].some(isSet)
  );
}
