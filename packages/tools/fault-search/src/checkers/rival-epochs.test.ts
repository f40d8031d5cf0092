import { parseDatacenterId } from "@kvorum/base";
import { expect, test } from "vitest";
import { RivalEpochs } from "./rival-epochs.ts";

const [PRIMARY, CLAIMANT] = [parseDatacenterId("us-a"), parseDatacenterId("eu-a")];

test.for([
  ["is refused, so the false one of the claim in flight ends the guarantees", true],
  ["replaces a claim that has ended, so the guarantees apply", false],
] as const)("rival epochs: a request without --primary-down %s", ([, isClaiming]) => {
  // The claimant begins epoch 1 while the leader of epoch 0 still serves.
  const datacenters = [PRIMARY, CLAIMANT].map((id, epoch) => {
    const replica = { hasOperatorRequests: isClaiming, status: { role: "leader", lease: null } };
    return { id, replica, process: { replica, stores: { log: { lineage: { epoch, promised: null } } } } };
  });
  const cluster = { datacenters, datacenter: (id: string) => datacenters.find((it) => it.id === id) };
  const rivals = new RivalEpochs(
    () => cluster as never,
    ({ message }) => expect.unreachable(message),
  );
  rivals.claimed(CLAIMANT, true);
  rivals.claimed(CLAIMANT, false);
  rivals.observe(CLAIMANT);
  expect(rivals.isBeyondGuarantees([], [])).toBe(isClaiming);
});
