// Descriptions of a node's settings, for `--help` and the reference.
import type { z } from "zod";
import { OVERRIDES, type settingsSchema, variableOf } from "./config.ts";

export const SETTING_DESCRIPTIONS: Readonly<Record<keyof z.input<typeof settingsSchema>, string>> = {
  cluster: "Cluster id, the same on all nodes.",
  datacenter: "This node's name in the topology.",
  dataDirectory: "Directory for the log and the state.",
  topology:
    "A preset, or the path of a topology file. A configuration file may also contain the topology as an object.",
  host: "Address to listen on. Any address other than loopback requires TLS and a root token.",
  grpcPort: "Port for SDK clients, operators and other nodes.",
  httpPort: "Port for KV Connect, health probes and metrics.",
  sharedHttpPort: "Additional HTTP port that the nodes of one region share on one machine (Linux only).",
  peers:
    "Addresses of all datacenters, including this one. By default each is reached by its name, on this node's ports.",
  publishedPorts:
    "The host ports that are mapped to each datacenter's container, as in `a=7410/8410,b=7411/8411` (gRPC/HTTP). If " +
    "a client connects through one of these ports, the node advertises them to it instead of the addresses in " +
    "`peers`. The host ports must differ from the ports that the nodes listen on. `kvorum compose` sets this field.",
  seed: "Random seed for the emulated WAN and election timeouts.",
  adversaryBoundMs: "Start with the adversary on: eventual reads miss writes that are more recent than this.",
  wanEnabled: "Emulate the topology's latency on all links (default: false).",
  faultsFile: "The faults to start with, as `kvorum fault` saves them. `kvorum up` sets it.",
  configuration:
    "The voters and learners of a new cluster; an existing one has them in its log. By default the primary region's datacenters vote.",
  reads: "How the leader confirms strong reads: by a quorum round, or by a lease, which assumes bounded clock drift.",
  regionLeaseMs:
    "The duration of the region lease: how long the primary region may keep serving while it cannot reach a majority " +
    "of regions. 0 disables the lease. Only a new or restored cluster reads this setting. An existing cluster keeps " +
    "the duration that is stored in its log.",
  operationsOpenMax: "Maximum client operations in flight; further ones fail with resource_exhausted.",
  connectionsMax: "Maximum connections per port; on Linux the open-file limit may lower it.",
  logKeptBytes: "Log retained for lagging datacenters; beyond it they need a snapshot.",
  pauseTimers: "Expire no keys and deliver no queue messages, to inspect restored data. Set it on every voter.",
  bootstrap:
    "Whether a node with an empty disk may help to create a new cluster (default: true). Set it to false after the " +
    "first start. If the node then loses its disk, it waits for a peer that has the data.",
  accessToken:
    "Token that KV Connect clients must present, the same on all nodes. If neither it nor a root token is set, any token is accepted.",
  tlsCert: "Path of this node's certificate (PEM). TLS needs the certificate, the key and the CA.",
  tlsKey: "Path of the certificate's private key (PEM).",
  tlsCa: "Path of the CA certificate (PEM).",
  clientCertificates: "Whether clients must present a certificate.",
  rootToken: "Token with all rights, the same on all nodes. Enables token authentication; excludes the access token.",
  rootTokenFile: "Path of a file that contains the root token.",
  unprotected: "Allow listening beyond loopback without TLS or a root token. For trusted networks only.",
  wallOffsetMs: "Offset added to the wall clock, for tests.",
  logLevel: "Minimum level of log messages.",
  logFile: "Write the log to this file instead of standard output.",
};

export function flagsHelp(): string {
  return Object.entries(OVERRIDES)
    .map(([flag, setting]) => `  --${flag}, ${variableOf(flag)}\n      ${SETTING_DESCRIPTIONS[setting]}\n`)
    .join("");
}
