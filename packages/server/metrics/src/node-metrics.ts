// Node-level Prometheus metrics: identity, certificate expiry, rejected callers, storage and queue length.
import type { Certificates, Refusal } from "@kvorum/access";
import { countMessages } from "@kvorum/kv";
import type { StateStore, StorageStatus } from "@kvorum/replica";
import type { NodeIdentity } from "@kvorum/transport";
import { Counter, Gauge, type Registry } from "@prometheus-io/client";
import manifest from "../../../../package.json" with { type: "json" };
import { MS_PER_SECOND } from "./duration-buckets.ts";
import { registerCounter, registerGauge } from "./scraped.ts";

const REFUSAL_CODES: readonly Refusal["code"][] = ["unauthenticated", "permission_denied", "unreachable"];

export function registerIdentity(registry: Registry, { cluster, datacenter, region }: NodeIdentity): void {
  const info = (name: string, help: string, labels: Record<string, string>): void =>
    new Gauge({ name, help, labelNames: Object.keys(labels), registers: [registry] }).set(labels, 1);
  info("kvorum_build_info", "Always 1: the version of kvorum.", { version: manifest.version });
  info("kvorum_node_info", "Always 1: which datacenter this is.", { cluster_id: cluster, datacenter, region });
}

/** The metric is not registered without TLS. */
export function registerCertificate(registry: Registry, certificates: Certificates | undefined): void {
  if (certificates !== undefined) {
    new Gauge({
      name: "kvorum_certificate_expiration_timestamp_seconds",
      help: "When the first certificate of the chain in use expires, since 1970.",
      registers: [registry],
      collect() {
        this.set(certificates.expiresAt.getTime() / MS_PER_SECOND);
      },
    });
  }
}

/** @returns a function that counts one rejection */
export function registerRefusals(registry: Registry): (refusal: Refusal) => void {
  const refusals = new Counter({
    name: "kvorum_access_refused_total",
    help: "Calls refused for their token or certificate.",
    labelNames: ["code"],
    registers: [registry],
  });
  for (const code of REFUSAL_CODES) {
    refusals.inc({ code }, 0);
  }
  return ({ code }) => refusals.inc({ code });
}

/** Queue length over all databases. The cost of a scrape does not depend on the backlog. */
export function registerQueueLength(registry: Registry, state: Pick<StateStore, "read" | "countRows">): void {
  new Gauge({
    name: "kvorum_queue_messages",
    help: "Pending messages of all databases in this replica's state; waiting includes delayed ones.",
    labelNames: ["state"],
    registers: [registry],
    collect() {
      const { waiting, inFlight } = state.read((reader) => countMessages(reader, state.countRows("queue")));
      this.set({ state: "waiting" }, waiting);
      this.set({ state: "in_flight" }, inFlight);
    },
  });
}

/** @returns a function that counts one message */
export function registerGivenUpMessages(registry: Registry): () => void {
  const messages = new Counter({
    name: "kvorum_queue_given_up_total",
    help: "Queue messages whose last attempt failed while this node was the leader.",
    registers: [registry],
  });
  return () => messages.inc();
}

/** Prometheus metrics of a node's state file, its checkpoints, its repairs and its archive. */
export function registerStorage(
  registry: Registry,
  storage: () => StorageStatus,
  { stateRepairs, archive }: { readonly stateRepairs: number; readonly archive: { readonly ageMs: number } },
): void {
  registerGauge(
    registry,
    "kvorum_archive_age_seconds",
    "Time since the newest restorable point of the archive that is furthest behind. Infinite if it has none, and 0 without an archiver.",
    () => archive.ageMs / MS_PER_SECOND,
  );
  registerGauge(
    registry,
    "kvorum_state_size_bytes",
    "Size of the state file, and of a checkpoint.",
    () => storage().usage.sizeBytes,
  );
  registerGauge(
    registry,
    "kvorum_state_in_use_bytes",
    "Size of the state file without free pages.",
    () => storage().usage.inUseBytes,
  );
  registerGauge(
    registry,
    "kvorum_state_repairs",
    "Repairs of a corrupt state since the process started.",
    () => stateRepairs,
  );
  registerCounter(
    registry,
    "kvorum_checkpoint_failures_total",
    "Checkpoints that did not fit on the disk.",
    () => storage().checkpointFailures,
  );
}
