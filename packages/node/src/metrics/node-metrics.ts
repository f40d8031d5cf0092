// Node-level Prometheus metrics: identity, certificate expiry and rejected callers.
import type { Certificates, Refusal } from "@kvorum/access";
import type { NodeIdentity } from "@kvorum/transport";
import { Counter, Gauge, type Registry } from "prom-client";
import { VERSION } from "../version.ts";
import { MS_PER_SECOND } from "./duration-buckets.ts";

const REFUSAL_CODES: readonly Refusal["code"][] = ["unauthenticated", "permission_denied", "unreachable"];

export function registerIdentity(registry: Registry, { cluster, datacenter, region }: NodeIdentity): void {
  const info = (name: string, help: string, labels: Record<string, string>): void =>
    new Gauge({ name, help, labelNames: Object.keys(labels), registers: [registry] }).set(labels, 1);
  info("kvorum_build_info", "Always 1: the version of kvorum.", { version: VERSION });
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
