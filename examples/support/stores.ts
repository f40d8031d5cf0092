// The three targets that an example can run on: an in-process replica, an in-process emulated cluster, or an
// external cluster.
import { openKv } from "kvorum";
import { createCluster } from "kvorum/testing";
import type { Stage } from "./example.ts";

/** The regions of an example's two clients. */
const NEAR_REGION = "us-east4";
const FAR_REGION = "asia-southeast1";

export type Place =
  | { readonly kind: "embedded" }
  /** The default topology on virtual time: WAN delays advance the clocks but take no real time. */
  | { readonly kind: "emulated" }
  /** host:port of any of its datacenters. */
  | { readonly kind: "cluster"; readonly address: string };

/** Runs an example on a target, in a temporary database. */
export async function withStores(
  place: Place,
  run: (clients: Pick<Stage, "near" | "far">) => Promise<void>,
): Promise<void> {
  switch (place.kind) {
    case "embedded": {
      using kv = await openKv(":memory:");
      return await run({ near: kv, far: kv });
    }
    case "emulated": {
      await using cluster = await createCluster("deploy");
      return await run({ near: cluster.client(NEAR_REGION), far: cluster.client(FAR_REGION) });
    }
    case "cluster":
      return await onCluster(place.address, run);
  }
}

async function onCluster(address: string, run: (clients: Pick<Stage, "near" | "far">) => Promise<void>): Promise<void> {
  const database = `example-${Date.now()}`;
  using near = await openKv(address, { region: NEAR_REGION, database });
  using far = await openKv(address, { region: FAR_REGION, database });
  try {
    await run({ near, far });
  } finally {
    await near.dropDatabase(database);
  }
}
