// `npm run test:hosts`: seven datacenters in network namespaces. The tests run in an isolated namespace and do not
// touch the machine's network. If none can be created, they are reported as skipped, with the requirements. Ends with
// one line, like `npm test`.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { formatSummary } from "./run-tests.mjs";

const needs =
  "needs Linux 6.1 or newer, ip, unshare and nsenter (Debian: apt install iproute2 util-linux), and root or user namespaces";
const ownNetwork = [...(process.getuid?.() === 0 ? [] : ["--map-root-user"]), "--net"];

const trial = spawnSync(
  "unshare",
  [...ownNetwork, "--time", "sh", "-c", "nsenter --version && ip link add type veth"],
  { encoding: "utf8" },
);
if (trial.status === 0) {
  const tests = [
    process.execPath,
    join(import.meta.dirname, "test.mjs"),
    "--project",
    "hosts",
    ...process.argv.slice(2),
  ];
  const args = [...ownNetwork, "sh", "-c", 'ip link set lo up && exec "$@"', "sh", ...tests];
  process.exitCode = spawnSync("unshare", args, { stdio: "inherit" }).status ?? 1;
} else {
  const reason = `${needs}; here: ${trial.error?.message ?? trial.stderr.trim()}`;
  process.stdout.write(
    `${formatSummary({ passed: 0, failed: [], skipped: [{ name: "test/deployment/hosts/hosts.test.ts", reason }] })}\n`,
  );
}
