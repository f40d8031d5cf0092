// The `scenario` service of docker-compose.yml: runs a scenario from inside the cluster's networks, and writes the
// report to the host's ./reports. Its arguments are the scenario's name and options of `kvorum run`.
import { chownSync, readdirSync, statSync } from "node:fs";
import { programs } from "../docker/programs.mjs";

const reports = "reports";
/** The directory of the Compose file. Files that were printed by 0.6.0 and earlier do not mount it. */
const project = "/project";
const usage = "usage: docker compose run --rm scenario NAME [--seed N] [--json] …: as npx kvorum run has them\n";

adoptNewDirectory(reports);
const [name, ...options] = process.argv.slice(2);
if (name === undefined || name.startsWith("-")) {
  process.stderr.write(usage);
  process.exit(2);
}
becomeOwnerOf(reports);
if (isEngineCreated(project)) {
  process.once("exit", explainReportLocation);
}
process.argv.splice(2, process.argv.length, "run", name, "--cluster", "compose", ...options);
await import(programs.commandLine.href);

/** Docker creates a missing directory as root, which would keep the project's owner from writing reports. */
function adoptNewDirectory(directory) {
  const owner = statSync(project, { throwIfNoEntry: false });
  if (owner !== undefined && owner.uid !== 0 && statSync(directory).uid === 0 && readdirSync(directory).length === 0) {
    chownSync(directory, owner.uid, owner.gid);
  }
}

/** An engine that does not have the project's directory creates it for the mounts, so it lacks even the Compose file. */
function isEngineCreated(directory) {
  try {
    return readdirSync(directory).every((name) => name === reports);
  } catch {
    return false; // It is not mounted, or not readable.
  }
}

function explainReportLocation() {
  if (readdirSync(reports).length > 0) {
    const compose = process.env.KVORUM_COMPOSE_COMMAND ?? "docker compose";
    process.stderr.write(`./${reports} is on the Docker engine's host, which does not have your project's directory
  to copy it here: ${compose} run --rm -T --entrypoint tar scenario -c ${reports} | tar -x\n`);
  }
}

/** Reports belong to the owner of their directory, not to root. */
function becomeOwnerOf(directory) {
  const { uid, gid } = statSync(directory);
  process.setgroups([]);
  process.setgid(gid);
  process.setuid(uid);
}
