// The three health checks of a real node: /readyz, grpc.health.v1 and the image's script.
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { credentials, makeClientConstructor } from "@grpc/grpc-js";
import { service } from "grpc-health-check";
import { expect, test } from "vitest";
import { Workplace } from "../../support/kvorum.ts";
import { NodeProcess } from "../../support/node-process.ts";
import { ROOT } from "../../support/run-tool.ts";

const POLL = { timeout: 60_000, interval: 250 };

function passesImageCheck({ settings }: NodeProcess): Promise<boolean> {
  const env = { ...process.env, KVORUM_HTTP_PORT: `${settings.httpPort}` };
  return new Promise((resolve) => {
    execFile("bash", [join(ROOT, "deploy/docker/healthcheck.sh")], { env }, (error) => resolve(error === null));
  });
}

async function checksOf(node: NodeProcess): Promise<readonly unknown[]> {
  const health = new (makeClientConstructor(service, "Health"))(node.address, credentials.createInsecure());
  const response = await new Promise((resolve) => health.Check?.({}, (_: unknown, found: unknown) => resolve(found)));
  health.close();
  const { status } = await fetch(`http://127.0.0.1:${node.settings.httpPort}/readyz`);
  return [status, response, await passesImageCheck(node)];
}

test("health: all three checks fail while a node has no data, and pass once it serves", async () => {
  await using node = await NodeProcess.create();
  node.start({ bootstrap: false });
  await node.untilServing();
  expect(await checksOf(node)).toEqual([503, { status: "NOT_SERVING" }, false]);
  node.signal("SIGTERM");
  await node.exit();
  node.start();
  await node.untilServing();
  await expect.poll(() => checksOf(node), POLL).toEqual([200, { status: "SERVING" }, true]);
});

test("health: the image's check passes when only the configuration file sets TLS", async () => {
  await using workplace = new Workplace();
  await using node = await NodeProcess.create();
  writeFileSync(join(workplace.directory, "topology.json"), JSON.stringify(node.settings.topology));
  await workplace.json(
    "cert",
    "--topology",
    "topology.json",
    "--id",
    `${node.settings.cluster}`,
    "--host",
    "127.0.0.1",
  );
  const secret = (name: string): string => join(workplace.directory, "secrets", name);
  node.start({
    tlsCert: secret("us-east4-a.crt"),
    tlsKey: secret("us-east4-a.key"),
    tlsCa: secret("ca.crt"),
    rootTokenFile: secret("root.token"),
    peers: JSON.parse(JSON.stringify(node.settings.peers).replace("http://", "https://")),
  });
  await expect.poll(() => passesImageCheck(node), POLL).toBe(true);
});
