// The service grpc.health.v1. The server as a whole and Kv report the node's readiness, as /readyz does. Peers and operators need a node
// that is not ready, so their services are SERVING until it stops.
import type { Server } from "@grpc/grpc-js";
import { HealthImplementation } from "grpc-health-check";

/** How often a node checks its readiness for the watchers of its gRPC health, in ms. Other health calls check it themselves. */
const READINESS_POLL_INTERVAL_MS = 1_000;
const CLIENT_SERVICES = ["", "kvorum.v1.Kv"];
const OTHER_SERVICES = ["kvorum.v1.Replication", "kvorum.v1.Admin"];

/** @returns a function that reports every service as NOT_SERVING from then on */
export function addHealthService(server: Server, isReady: () => boolean): () => void {
  const health = new HealthImplementation();
  const reported = new Map<string, boolean>();
  let isStopped = false;
  const refresh = (): void => {
    const servesClients = !isStopped && isReady();
    for (const name of [...CLIENT_SERVICES, ...OTHER_SERVICES]) {
      const isServing = CLIENT_SERVICES.includes(name) ? servesClients : !isStopped;
      // Setting a status notifies its watchers, even if it is unchanged.
      if (reported.get(name) !== isServing) {
        reported.set(name, isServing);
        health.setStatus(name, isServing ? "SERVING" : "NOT_SERVING");
      }
    }
  };
  health.addToServer({
    addService: (service, handlers) => {
      const refreshing = Object.entries(handlers).map(([name, handle]) => [
        name,
        (...args: readonly unknown[]) => {
          refresh();
          Reflect.apply(handle, handlers, args);
        },
      ]);
      server.addService(service, Object.fromEntries(refreshing));
    },
  });
  const timer = setInterval(refresh, READINESS_POLL_INTERVAL_MS).unref();
  return () => {
    isStopped = true;
    clearInterval(timer);
    refresh();
  };
}
