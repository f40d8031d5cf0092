// The databases of one run or console on a cluster that may hold an application's data.
//
// `kvorum-run.ID` holds the owner's process identity and a lease, and `kvorum-run.ID.N` replaces the Nth database that its clients
// name. They are not ":memory:" databases, which the cluster would drop in the middle of a long outage or after a clock fault.
import { randomBytes } from "node:crypto";
import { KvorumError } from "@kvorum/base";
import type { Cluster, ClusterKv } from "@kvorum/cluster";
import type { Operation, Outcome } from "@kvorum/kv";
import { livenessOf, readScopedProcessIdentity } from "@kvorum/runtime/platform";
import type { KvObserver } from "@kvorum/sdk";
import { z } from "zod";
import { OPERATION_TIMEOUT_MS } from "../limits.ts";
import type { Isolation } from "../run/isolation-port.ts";

/** The lease that tells other machines that temporary databases are in use. */
const DATABASE_LEASE = {
  /** A killed run's databases remain this long. A console's are small, and frequent renewals would show in its charts. */
  durationMs: { run: 15_000, console: 1_800_000 },
  /** Renewals per duration, so that the lease outlasts an election or a failover. */
  renewals: 3,
  /** Backoff after a failed renewal. */
  retryMs: 250,
  /** A lease also expires during an outage. Its owner gets this long to renew it once the cluster answers again. */
  graceMs: 3_000,
} as const;

type OwnerKind = keyof typeof DATABASE_LEASE.durationMs;

const ID_BYTES = 6;
/** The group is the name of the lease's database. */
const TEMPORARY_NAME = /^(kvorum-(?:run|console)\.[0-9a-f]{12})(?:\.\d+)?$/;
const OWNER_KEY = ["owner"];
const LEASE_KEY = ["lease"];
const ownerSchema = z.object({
  bootId: z.string(),
  pidScope: z.string(),
  pid: z.number(),
  startTicks: z.string().nullable(),
});

export class TemporaryDatabases implements Isolation, AsyncDisposable {
  readonly #cluster: Cluster;
  readonly #onWarning: (text: string) => void;
  readonly #leaseDatabase: string;
  readonly #leaseMs: number;
  /** The cluster's names, by the clients' names. */
  readonly #names = new Map<string, string>();
  readonly #disposed = new AbortController();
  #client: Promise<ClusterKv> | null = null;
  #acquired: Promise<void> | null = null;
  /** Null until the lease has been acquired. */
  #renewing: Promise<void> | null = null;

  constructor(cluster: Cluster, kind: OwnerKind, onWarning: (text: string) => void) {
    this.#cluster = cluster;
    this.#onWarning = onWarning;
    this.#leaseDatabase = `kvorum-${kind}.${randomBytes(ID_BYTES).toString("hex")}`;
    this.#leaseMs = DATABASE_LEASE.durationMs[kind];
  }

  /**
   * Call it before the first write. Idempotent.
   * @throws KvorumError permission_denied — the token may not read or write; any other error of a commit
   */
  acquire(): Promise<void> {
    this.#acquired ??= this.#use(async (kv) => {
      await this.#dropAbandoned(kv);
      await kv
        .atomic()
        .set(OWNER_KEY, readScopedProcessIdentity())
        .set(LEASE_KEY, true, { expireIn: this.#leaseMs })
        .commit();
      this.#renewing = this.#renew();
    }).catch((cause: unknown) => {
      this.#acquired = null;
      throw creationFailure(cause);
    });
    return this.#acquired;
  }

  redirecting(observer?: KvObserver): KvObserver {
    return {
      needsFrames: false,
      ...observer,
      roundTrip: (operation, call, send) => {
        const redirect = async (sent: Operation): Promise<Outcome> => this.#toClient(await send(this.#toCluster(sent)));
        return observer === undefined ? redirect(operation) : observer.roundTrip(operation, call, redirect);
      },
    };
  }

  owns(database: string): boolean {
    return leaseDatabaseOf(database) === this.#leaseDatabase;
  }

  isTemporary(database: string): boolean {
    return TEMPORARY_NAME.test(database);
  }

  async hasConcurrentRun(): Promise<boolean> {
    const databases = await this.#use((kv) => kv.listDatabases()).catch(() => []);
    return databases.some(({ name }) => leaseDatabaseOf(name)?.startsWith("kvorum-run.") && !this.owns(name));
  }

  async wasDropped(): Promise<boolean> {
    const owner = this.#renewing && (await this.#use((kv) => kv.get(OWNER_KEY)).catch(() => null));
    return owner?.versionstamp === null;
  }

  /** Precondition: the redirected clients are closed. Never rejects, so that it hides neither a report nor an error. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#disposed.abort();
    await Promise.allSettled([this.#acquired]);
    if (this.#renewing !== null) {
      await this.#renewing;
      // Opening a client fails at once if the cluster has stopped, whereas an open one would wait for its timeout.
      await this.#closeClient();
      await this.#use((kv) => this.#dropAbandoned(kv)).catch((thrown: unknown) =>
        this.#onWarning(
          `The temporary databases ${this.#leaseDatabase}* could not be dropped (${KvorumError.from(thrown).code}). A later run on this cluster drops them.`,
        ),
      );
    }
    await this.#closeClient();
  }

  #toCluster(operation: Operation): Operation {
    switch (operation.kind) {
      case "list_databases":
        return operation;
      case "commit":
        return { ...operation, write: { ...operation.write, database: this.#nameFor(operation.write.database) } };
      default:
        return { ...operation, database: this.#nameFor(operation.database) };
    }
  }

  #toClient(outcome: Outcome): Outcome {
    if (outcome.kind !== "databases") {
      return outcome;
    }
    const listed = new Map(outcome.databases.map((database) => [database.name, database]));
    const databases = [...this.#names.keys()].sort().flatMap((name) => {
      const database = listed.get(this.#nameFor(name));
      return database === undefined ? [] : { ...database, name };
    });
    return { ...outcome, databases };
  }

  #nameFor(database = ""): string {
    return this.#names.getOrInsertComputed(database, () => `${this.#leaseDatabase}.${this.#names.size}`);
  }

  /** Continues through outages. Never rejects. */
  async #renew(): Promise<void> {
    const { clock } = this.#cluster;
    const { signal } = this.#disposed;
    const intervalMs = this.#leaseMs / DATABASE_LEASE.renewals;
    await clock.sleepUntil(clock.nowMs() + intervalMs, signal);
    while (!signal.aborted) {
      const renewal = await this.#use((kv) => kv.set(LEASE_KEY, true, { expireIn: this.#leaseMs })).catch(() => null);
      await clock.sleepUntil(clock.nowMs() + (renewal === null ? DATABASE_LEASE.retryMs : intervalMs), signal);
    }
  }

  /** Includes its own databases once it is disposed. */
  async #dropAbandoned(kv: ClusterKv): Promise<void> {
    const groups = Map.groupBy(await kv.listDatabases(), ({ name }) => leaseDatabaseOf(name));
    for (const [leaseDatabase, databases] of groups) {
      if (leaseDatabase !== undefined && (await this.#isAbandoned(leaseDatabase))) {
        // The owner record goes last, so that a later run can finish an interrupted removal.
        const others = databases.filter(({ name }) => name !== leaseDatabase);
        await Promise.all(others.map(({ name }) => kv.dropDatabase(name)));
        await kv.dropDatabase(leaseDatabase);
      }
    }
  }

  /**
   * A user's database may have such a name too, so only an owner record proves that it is temporary. The lease decides only if the
   * owner's process cannot be looked up.
   */
  async #isAbandoned(leaseDatabase: string): Promise<boolean> {
    if (this.owns(leaseDatabase)) {
      return this.#disposed.signal.aborted;
    }
    using kv = await this.#open(leaseDatabase);
    const [owner, lease] = await kv.getMany([OWNER_KEY, LEASE_KEY]);
    const identity = ownerSchema.safeParse(owner.value).data;
    if (identity === undefined) {
      return false;
    }
    const liveness = livenessOf(identity);
    if (liveness !== "unknown" || lease.value !== null) {
      return liveness === "ended";
    }
    const { clock } = this.#cluster;
    await clock.sleepUntil(clock.nowMs() + DATABASE_LEASE.graceMs, new AbortController().signal);
    return (await kv.get(LEASE_KEY)).value === null;
  }

  /** Reconnects after a failure, since the primary region may have moved. */
  async #use<T>(work: (kv: ClusterKv) => Promise<T>): Promise<T> {
    this.#client ??= this.#open(this.#leaseDatabase);
    try {
      return await work(await this.#client);
    } catch (thrown) {
      await this.#closeClient();
      throw thrown;
    }
  }

  async #open(database: string): Promise<ClusterKv> {
    const { primaryRegion: region, datacenters } = await this.#cluster.status();
    if (this.#disposed.signal.aborted && datacenters.every(({ process }) => process === "gone")) {
      throw new KvorumError("unreachable", "no datacenter runs");
    }
    return await this.#cluster.openClient({ region, database, name: "lease", timeoutMs: OPERATION_TIMEOUT_MS });
  }

  async #closeClient(): Promise<void> {
    const client = this.#client;
    this.#client = null;
    (await client?.catch(() => null))?.[Symbol.dispose]();
  }
}

function creationFailure(cause: unknown): KvorumError {
  const { code, message } = KvorumError.from(cause);
  // The console shows no remedy, so the message has the way out.
  const advice = code === "permission_denied" ? "; use a token that may read, write and operate on all databases" : "";
  return new KvorumError(code, `cannot create a temporary database: ${message}${advice}`, { cause });
}

/** The database with the lease of a temporary one; undefined for any other. */
export function leaseDatabaseOf(database: string): string | undefined {
  return TEMPORARY_NAME.exec(database)?.[1];
}
