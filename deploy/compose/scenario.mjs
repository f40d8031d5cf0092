// The `scenario` service of docker-compose.yml: runs a scenario from inside the cluster's networks, and writes the
// report to the host's ./reports. Its arguments are the scenario's name and options of `kvorum run`.
import { statSync } from "node:fs";
import { programs } from "../docker/programs.mjs";

const reports = "reports";
const usage = "usage: docker compose run --rm scenario NAME [--seed N] [--json] …: as npx kvorum run has them\n";

const [name, ...options] = process.argv.slice(2);
if (name === undefined || name.startsWith("-")) {
  process.stderr.write(usage);
  process.exit(2);
}
becomeOwnerOf(reports);
process.argv.splice(2, process.argv.length, "run", name, "--cluster", "compose", ...options);
await import(programs.commandLine.href);

/** Reports belong to the owner of their directory, not to root. A directory that Docker created is owned by root. */
function becomeOwnerOf(directory) {
  const { uid, gid } = statSync(directory);
  process.setgroups([]);
  process.setgid(gid);
  process.setuid(uid);
}
