// The container's entry point: `datacenter` runs one datacenter, and any other first argument runs the CLI.
//
// Both handle SIGTERM and SIGINT, so they can run as PID 1. An init (`docker run --init`, `init: true`) is still
// better, because PID 1 must also reap orphans, which Node does not do.
import { programs } from "./programs.mjs";

const [first, ...rest] = process.argv.slice(2);
const isDatacenter = first === undefined || first === "datacenter";
process.argv.splice(2, process.argv.length, ...(isDatacenter ? rest : [first, ...rest]));
await import((isDatacenter ? programs.datacenter : programs.commandLine).href);
