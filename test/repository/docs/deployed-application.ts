// What the guide for leaving Deno Deploy assumes: a hosted database, its application, and a machine with kvorum and systemd.
// The database is on loopback, and the machine's root directory is `root` in the project.
import { execFileSync } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { findFreePorts } from "@kvorum/launchers";
import { HostedDatabase, SOURCE_TOKEN } from "../../support/hosted-database.ts";
import { REPOSITORY_DIRECTORY } from "../tidy/source-files.ts";

const DENO = join(REPOSITORY_DIRECTORY, "node_modules", ".bin", "deno");

const WRITE_SOURCE = `
  using kv = await Deno.openKv("./hosted.db");
  for (let i = 0; i < 1200; i++) await kv.set(["users", i], "user " + i);
  for (let i = 0; i < 40; i++) await kv.set(["sessions", i], i, { expireIn: 3_600_000 });`;

/** It continues only if it finds the imported data, and its write sorts after that. */
const STARTUP = `
  const kv = await Deno.openKv();
  const user = await kv.get(["users", 7]);
  const { versionstamp } = await kv.set(["started"], true);
  if (user.value !== "user 7" || versionstamp <= user.versionstamp) throw new Error("not the imported store");`;

const APPLICATIONS = {
  "main.ts": `${STARTUP}
    Deno.cron("report", "0 0 1 1 *", () => {});
    Deno.serve({ hostname: "127.0.0.1", port: 0 }, () => new Response("ok"));`,
  // Without a cron job, which would keep `deno serve` running after Ctrl-C.
  "server.ts": `${STARTUP} export default { fetch: () => new Response("ok") };`,
};

/** @returns the variables that the guide has the reader export */
export async function provideDeployedApplication(
  resources: AsyncDisposableStack,
  project: string,
): Promise<NodeJS.ProcessEnv> {
  execFileSync(DENO, ["eval", "--unstable-kv", WRITE_SOURCE], { cwd: project });
  const hosted = resources.use(await HostedDatabase.start(join(project, "hosted.db")));
  for (const [name, source] of Object.entries(APPLICATIONS)) {
    writeFileSync(join(project, name), source);
  }

  const root = join(project, "root");
  const installed = join(root, "usr/local/lib/node_modules/kvorum");
  const bin = join(project, "node_modules", ".bin");
  for (const directory of [join(installed, ".."), join(root, "etc"), join(root, "var/lib"), bin]) {
    mkdirSync(directory, { recursive: true });
  }
  symlinkSync(REPOSITORY_DIRECTORY, installed);
  const [grpcPort, httpPort] = await findFreePorts([0, 0], "127.0.0.1");
  const programs = {
    sudo: `exec "\${@/#\\//${root}/}"`,
    systemctl: `cd "${root}"
      if [ "$1" = stop ]; then kill "$(cat unit.pid)"; exec tail --pid "$(cat unit.pid)" -f /dev/null; fi
      echo $$ > unit.pid
      exec "${process.execPath}" "${join(REPOSITORY_DIRECTORY, "test/support/run-unit.ts")}" etc/kvorum/kvorum.service "${root}"`,
    "listen-on-loopback": `cd "${root}/etc/kvorum"
      sed -i 's/7400/${grpcPort}/; s/8400/${httpPort}/' cluster.json
      printf '%s\\n' KVORUM_HOST=127.0.0.1 KVORUM_GRPC_PORT=${grpcPort} KVORUM_HTTP_PORT=${httpPort} > node.env`,
  };
  for (const [name, script] of Object.entries(programs)) {
    writeFileSync(join(bin, name), `#!/bin/bash -e\n${script}\n`, { mode: 0o755 });
  }
  return {
    SOURCE_URL: hosted.url,
    DENO_KV_ACCESS_TOKEN: SOURCE_TOKEN,
    DENO_KV_DEFAULT_PATH: join(project, "kv-data"),
    BACKUP: "final.backup",
    REGISTER: join(installed, "packages/kvorum/dist/register.js"),
    KV_HOST: "127.0.0.1",
    GRPC_PORT: `${grpcPort}`,
  };
}
