// A cluster on other hosts, described by a file: its topology, and where each datacenter is reached from here.

import { isIPv6 } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { KvorumError, parseDatacenterId, parseRegion } from "@kvorum/base";
import { loadTopology } from "@kvorum/cluster";
import { type ClientAccess, completeAccess, reserveLookupThreads } from "@kvorum/protocol";
import { readTextFile } from "@kvorum/runtime/files";
import { parseJson } from "@kvorum/wan";
import { z } from "zod";
import type { ClusterRecord } from "../live/cluster-record.ts";
import { HOST_SITE } from "./host-site.ts";

const fileSchema = z.strictObject({
  id: z.string().regex(/^[\w.-]+$/),
  /** A preset, or a file beside this one. */
  topology: z.string(),
  seed: z.number().int().default(1),
  /** Paths relative to this file's directory. */
  tls: z.strictObject({ ca: z.string(), cert: z.string(), key: z.string() }).partial().optional(),
  /** KVORUM_TOKEN takes precedence. */
  tokenFile: z.string().optional(),
  datacenters: z.array(
    z.strictObject({
      datacenter: z.string().transform(parseDatacenterId),
      region: z.string().transform(parseRegion),
      /** In an address with a port, IPv6 needs brackets. */
      host: z.string().transform((host) => (isIPv6(host) ? `[${host}]` : host)),
      grpcPort: z.number().int(),
      httpPort: z.number().int(),
    }),
  ),
});

/** @throws KvorumError invalid_config — the file is not of that form; docs/operations/several-hosts.md shows one */
export function readHostCluster(path: string): ClusterRecord {
  const { tls, tokenFile, ...file } = parse(path);
  reserveLookupThreads(file.datacenters.map(({ host }) => host));
  const access = accessFrom({ tls, tokenFile }, dirname(resolve(path)));
  return {
    ...file,
    datacenters: file.datacenters.map((node) => ({ ...node, access: () => access })),
    directory: join(tmpdir(), `kvorum-remote-${file.id}`),
    keepsData: true,
    startedAtMs: 0,
    launcherPid: null,
    configuration: null,
    settings: {},
    regionPorts: {},
    accessToken: null,
    access,
    topology: loadTopology(dirname(resolve(path)), file.topology),
    site: HOST_SITE,
  };
}

function accessFrom(
  { tls, tokenFile }: Pick<z.output<typeof fileSchema>, "tls" | "tokenFile">,
  directory: string,
): ClientAccess {
  const beside = (file: string | undefined): string | undefined => file && resolve(directory, file);
  const accessToken = process.env.KVORUM_TOKEN || (tokenFile && readTextFile(resolve(directory, tokenFile), tokenFile));
  return completeAccess(
    { accessToken, tls: tls && { ca: beside(tls.ca), cert: beside(tls.cert), key: beside(tls.key) } },
    process.env,
  );
}

function parse(path: string): z.output<typeof fileSchema> {
  return parseJson(readTextFile(resolve(path), path), fileSchema, (reason) => {
    throw new KvorumError("invalid_config", `${path} does not describe a cluster: ${reason}`);
  });
}
