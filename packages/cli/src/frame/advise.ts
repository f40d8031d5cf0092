// Runs a data command, and gives advice instead of a timeout. Problems evident from the cluster's local records are
// reported before anything is sent, others after the failure.
import { type ErrorCode, KvorumError } from "@kvorum/base";
import { type Caller, findCopyProblem, obstacleError, obstacleTo, withInjectedFaults } from "@kvorum/cluster";
import { TIMEOUT_MS_DEFAULT } from "@kvorum/kv";
import { type ClusterRecord, readSituation, readWanSettings } from "@kvorum/launchers";

export interface AdviceRequest extends Caller {
  readonly record: ClusterRecord;
  /** The value of --cluster. */
  readonly named: string | undefined;
  /** Only the leader can answer. */
  readonly isForLeader: boolean;
  readonly timeoutMs: number;
}

/** Error codes that the cluster's state may cause. */
const CODES_OF_STATE: readonly ErrorCode[] = [
  "no_leader",
  "not_leader",
  "region_fenced",
  "unreachable",
  "deadline_exceeded",
  "outcome_unknown",
];

/** Asking Docker for its containers takes longer than most commands. */
function isKnownAtOnce({ record }: AdviceRequest): boolean {
  return record.site.kind === "processes";
}

/** @throws KvorumError no_leader, region_fenced — the cluster cannot currently serve the request; nothing was sent */
export async function withAdvice<T>(request: AdviceRequest, work: () => Promise<T>): Promise<T> {
  // A longer timeout than the default means that the user wants to wait for recovery.
  if (request.isForLeader && isKnownAtOnce(request) && request.timeoutMs <= TIMEOUT_MS_DEFAULT) {
    await precheck(request, { needsLease: true });
  }
  try {
    return await work();
  } catch (error) {
    throw await explain(error, request);
  }
}

/**
 * For admin requests. A leader without the region lease can serve them, so that lost regions can be removed.
 * @throws KvorumError no_leader — there is no leader, and none will be elected
 */
export async function requireLeader(record: ClusterRecord, named: string | undefined): Promise<void> {
  await precheck({ record, named, region: record.topology.primaryRegion, wants: "write" }, { needsLease: false });
}

async function precheck(
  request: Omit<AdviceRequest, "isForLeader" | "timeoutMs">,
  { needsLease }: { readonly needsLease: boolean },
): Promise<void> {
  const { record, named, region } = request;
  const found = await record.site.find(record);
  const isQuiet = found.every(({ state }) => state === "running") && readWanSettings(record).active.length === 0;
  if (isQuiet) {
    return;
  }
  const situation = await readSituation(record, named);
  const obstacle = obstacleTo({ region, isForecast: true }, situation);
  if (obstacle !== null && (needsLease || obstacle.kind !== "leader_alone")) {
    throw obstacleError(obstacle, request, situation);
  }
}

/** Adds the cause found in the cluster's status to the error; returns it unchanged if there is none. */
async function explain(thrown: unknown, request: AdviceRequest): Promise<unknown> {
  if (!(thrown instanceof KvorumError) || !CODES_OF_STATE.includes(thrown.code)) {
    return thrown;
  }
  const { record, named, region } = request;
  // A data-only token may not read the status, and a node that denies access is not down: keep the original error.
  const situation = await readSituation(record, named).catch(() => null);
  if (situation === null || situation.status.datacenters.some(({ refusal }) => refusal !== undefined)) {
    return thrown;
  }
  if (situation.noRoute !== undefined) {
    return situation.noRoute;
  }
  const obstacle = obstacleTo({ region, isForecast: false }, situation);
  if (obstacle === null) {
    const { code, message, remedy, details } = thrown;
    const problem = findCopyProblem(
      situation.status.datacenters.flatMap(({ node }) => node ?? []),
      situation,
    );
    const lines = withInjectedFaults(problem === null ? [remedy] : [problem.detail, problem.remedy], situation);
    return lines.length === 1 ? thrown : new KvorumError(code, message, { remedy: lines.join("\n"), details });
  }
  const { message, remedy, details } = obstacleError(obstacle, request, situation);
  if (request.wants === "eventual_read") {
    // Any replica may answer this request, so the reasons that the replicas gave come first.
    return new KvorumError(thrown.code, `${thrown.message}; ${message}`, {
      remedy,
      details: { ...thrown.details, ...details },
    });
  }
  const doubt = thrown.code === "outcome_unknown" ? "; the write may or may not have been applied" : "";
  return new KvorumError(thrown.code, `${message}${doubt}`, {
    remedy,
    details: { ...thrown.details, ...details, found: thrown.message },
  });
}
