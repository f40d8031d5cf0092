// Procedures that change the members: removing a datacenter before the primary region is lost, and replacing a dead voter.
import { drawOne } from "@kvorum/cluster";
import { RECOVERY } from "../limits.ts";
import type { RecoveryRun } from "./recovery-run.ts";
import { holds } from "./write-load.ts";

/** The other nodes' settings still list the removed datacenter, and some restart with them. Precondition: there is a learner. */
export async function removeDatacenter(run: RecoveryRun): Promise<void> {
  const removed = drawOne(run.random, run.learners);
  const stopsAt = drawOne(run.random, ["before", "after", "never"] as const);
  if (stopsAt === "before") {
    await removed.kill();
  }
  await run.remove([removed.id]);
  if (stopsAt === "after") {
    await removed.stop();
  }
  const restarted = run.learners.filter(() => run.chance(RECOVERY.restartShare));
  await Promise.all(restarted.map((node) => node.kill()));
  await run.start(restarted);
  await run.untilHealthy();
  const { voters, learners } = run;
  const surviving = run.load.acknowledged.filter((write) => learners.every((node) => holds(node, write)));
  if (learners.length > 0) {
    run.probe("failover_after_removal", removed.id);
    await Promise.all(voters.map((node) => node.kill()));
    await run.forceFailover(
      (learners.find(({ region }) => region === removed.region) ?? drawOne(run.random, learners)).region,
    );
    await run.start(voters);
  }
  await run.checkWritesKept(surviving);
}

/** A voter dies with its disk and is removed. An empty host joins as a learner, and is promoted. Precondition: the quorum tolerates it. */
export async function replaceVoter(run: RecoveryRun): Promise<void> {
  const dead = drawOne(run.random, run.voters);
  const { members } = run;
  await dead.wipe();
  await run.remove([dead.id]);
  const { voters, learners } = run.leader.configuration;
  const asLearner = { voters, outgoing: [], learners: [...learners, dead.id] };
  dead.configure({ members, configuration: asLearner, mayBootstrap: run.chance(RECOVERY.bootstrapShare) });
  await dead.start();
  await run.changeMembers(() => asLearner);
  await run.changeMembers(() => ({ voters: [...voters, dead.id], learners }));
  // With three voters, the cluster now depends on the new one's vote.
  const other = run.cluster.datacenter(drawOne(run.random, voters));
  await other.kill();
  await run.untilHealthy(() => run.nodes.filter((node) => node !== other));
  await other.start();
  await run.checkWritesKept();
}
