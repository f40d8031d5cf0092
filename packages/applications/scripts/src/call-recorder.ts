// Records every call of a script's clients, whether its play or a function workload made it. The acknowledgement of a commit always
// goes to the durability check. The latency or the failure goes to the calling task, which decides how it counts.

import { type ClientId, isTransient, mustExist, type Region } from "@kvorum/base";
import type { ClusterClock } from "@kvorum/cluster";
import { QUEUE_BACKOFF_MS_DEFAULT, versionstampToHex } from "@kvorum/keyspace";
import type { DeliveryId, Operation, Outcome } from "@kvorum/kv";
import type { AcknowledgedWrites, RunRecorder } from "@kvorum/scenario/internals";
import { INVALID_CALL, QUEUE_HANDLER } from "@kvorum/scenario/internals";
import {
  type Call,
  type CallSink,
  capturePlace,
  type FailedCall,
  type ScriptHost,
  scriptContext,
  type Task,
} from "@kvorum/script-host";
import type { KvCall, KvObserver } from "@kvorum/sdk";
import type { AttemptResult, JobRunner } from "./job-runner.ts";
import type { MessageLedger } from "./waiting-messages.ts";

export interface CallRecorderOptions {
  readonly clock: ClusterClock;
  readonly recorder: RunRecorder;
  readonly writes: AcknowledgedWrites;
  readonly host: ScriptHost;
  readonly jobs: JobRunner;
  readonly messages: MessageLedger;
  /** Whether the calling code is the teardown's. */
  readonly isInTeardown: () => boolean;
}

export interface ScriptClient {
  readonly region: Region;
  readonly clientId: () => ClientId;
  /** Whether a commit or a failure is recorded with the line of its call. */
  readonly needsPlaces: boolean;
  /** The task of its queue handlers. */
  readonly owner: Task;
  /** Present if it is a client of a private ":memory:" store, whose calls say nothing about the cluster. */
  readonly privateDatabase?: string;
}

type Recorded = Extract<Operation, { readonly kind: "read" | "commit" }>;

export class CallRecorder implements CallSink {
  readonly #options: CallRecorderOptions;
  /** The backoff schedules of the messages that differ from the default, by the job's id. A delivery does not include its schedule. */
  readonly #backoffs = new Map<string, readonly number[]>();
  readonly #handlerTasks = new WeakSet<Task>();
  readonly #failedCalls: FailedCall[] = [];

  constructor(options: CallRecorderOptions) {
    this.#options = options;
  }

  /** Of the whole script, in the order of their ends. */
  get failedCalls(): readonly FailedCall[] {
    return this.#failedCalls;
  }

  /** Adds the call to its region's latencies. It is not an operation. */
  ended(call: Pick<Call, "region" | "kind" | "intendedAtMs" | "endedAtMs" | "code">): void {
    // What precedes the load, such as the start of an application, counts only for durability.
    if (this.#options.recorder.findLoadMs(call.intendedAtMs) === null || call.code === INVALID_CALL) {
      return;
    }
    this.#options.recorder.record({ ...call, operations: 0 });
  }

  /** Wraps the observer of a client. The long polls of watches and queue listeners are not recorded as calls. */
  recording(client: ScriptClient, observer: KvObserver): KvObserver {
    const { host, jobs, messages, isInTeardown } = this.#options;
    // A listener starts its handlers in the order of the deliveries that it took, which tells a retry from a new message.
    const taken = new WeakMap<KvCall, DeliveryId[]>();
    return {
      ...observer,
      needsFrames: client.needsPlaces,
      roundTrip: (operation, call, send) => {
        const { task, request } = scriptContext.getStore() ?? {};
        const roundTrip = this.#notingEnqueues(client, { operation, call }, () =>
          observer.roundTrip(operation, call, send),
        );
        if (operation.kind === "commit") {
          (request ?? task?.requests)?.noteCommit();
        }
        if (client.privateDatabase !== undefined) {
          task?.calls.calledPrivateStore?.();
          // Otherwise the step of this call would hide a real wait that preceded it.
          host.waits?.check(operation.kind === "commit" || operation.kind === "read" ? task : undefined);
        } else if (operation.kind === "commit" || (operation.kind === "read" && call.method !== "watch")) {
          return this.#record(client, { operation, call }, roundTrip);
        } else {
          task?.calls.polled?.();
        }
        return host.serve(async () => {
          const outcome = await roundTrip();
          // A poll also fails when its caller cancels it.
          task?.calls.pollEnded?.(outcome.kind === "failed" && isTransient(outcome.code) ? outcome.code : null);
          if (operation.kind === "queue" && operation.step.kind === "take" && outcome.kind === "queue") {
            taken.set(call, [...outcome.deliveries]);
          }
          return outcome;
        });
      },
      message: (call, handle) => {
        const { versionstamp, position } = mustExist(taken.get(call)?.shift(), "the delivery of a message");
        const id = messageIdOf(client, versionstampToHex(versionstamp), position);
        if (isInTeardown()) {
          return handleInTeardown(handle, messages.started(id));
        }
        // A handler does not work for the task that started its listener.
        const backoffMs = (): readonly number[] => this.#backoffs.get(id) ?? QUEUE_BACKOFF_MS_DEFAULT;
        const { region, owner } = client;
        return jobs.run({ name: QUEUE_HANDLER, region, id, backoffMs, owner, onResult: messages.started(id) }, () => {
          this.#handlerTasks.add(mustExist(scriptContext.getStore(), "the context of a queue handler").task);
          return handle();
        });
      },
    };
  }

  /** Adds the messages of an acknowledged commit to the ledger. Call it in the context of the script's call. */
  #notingEnqueues(
    client: ScriptClient,
    { operation, call }: { readonly operation: Operation; readonly call: KvCall },
    send: () => Promise<Outcome>,
  ): () => Promise<Outcome> {
    if (operation.kind !== "commit" || !operation.write.enqueues?.length) {
      return send;
    }
    const { enqueues } = operation.write;
    const { clock, messages } = this.#options;
    // The due times are on the client's wall clock, which may have any offset.
    const offsetMs = clock.nowMs() - mustExist(operation.timesFromMs, "the client's time in a commit with messages");
    const place = call.frames()[0] ?? capturePlace()();
    const task = scriptContext.getStore()?.task;
    const isFromHandler = task !== undefined && this.#handlerTasks.has(task);
    return async () => {
      const outcome = await send();
      if (outcome.kind !== "committed") {
        return outcome;
      }
      const versionstamp = versionstampToHex(outcome.versionstamp);
      for (const [position, { backoffMs, deliverAtMs }] of enqueues.entries()) {
        const id = messageIdOf(client, versionstamp, position);
        if (backoffMs !== QUEUE_BACKOFF_MS_DEFAULT) {
          this.#backoffs.set(id, backoffMs);
        }
        messages.enqueued(id, {
          versionstamp: client.privateDatabase === undefined ? versionstamp : null,
          place,
          dueAtMs: deliverAtMs + offsetMs,
          attemptsMax: backoffMs.length + 1,
          isBackground: task?.isApplication === true,
          isFromHandler,
        });
      }
      return outcome;
    };
  }

  async #record(
    client: ScriptClient,
    { operation, call }: { readonly operation: Recorded; readonly call: KvCall },
    send: () => Promise<Outcome>,
  ): Promise<Outcome> {
    const { region, clientId } = client;
    const { clock, writes, host } = this.#options;
    const { task, meter } = scriptContext.getStore() ?? {};
    const sink: CallSink = task?.calls ?? this;
    host.waits?.check(task);
    sink.started?.();
    meter?.callStarted(operation, call);
    const sentAtMs = clock.nowMs();
    const outcome = await host.serve(send);
    const endedAtMs = clock.nowMs();
    let versionstamp: string | null = null;
    if (outcome.kind === "committed") {
      const { datacentersDurable } = outcome;
      versionstamp = versionstampToHex(outcome.versionstamp);
      writes.add({ versionstamp, datacentersDurable, clientId: clientId(), region, sentAtMs, ackedAtMs: endedAtMs });
    }
    // A call that its signal ends has timed out, unlike one whose client was closed.
    const code = outcome.kind !== "failed" ? null : call.isCancelled ? "deadline_exceeded" : outcome.code;
    const place = outcome.kind === "committed" || outcome.kind === "failed" ? (call.frames()[0] ?? null) : null;
    if (code !== null && code !== "closed" && code !== INVALID_CALL) {
      const failed = { code, place, sentAtMs, endedAtMs };
      this.#failedCalls.push(failed);
      sink.failed?.(failed);
    }
    if (isCounted(operation, outcome)) {
      const levelKind = operation.kind === "commit" ? "write" : (`${operation.consistency.level}Read` as const);
      const ended: Call = {
        region,
        kind: call.method === "list" ? "list" : levelKind,
        levelKind,
        intendedAtMs: sentAtMs,
        endedAtMs,
        code: outcome.kind === "failed" ? outcome.code : null,
        servedIn: outcome.kind === "read" && levelKind !== "strongRead" ? outcome.provenance.region : null,
        versionstamp,
        isConflict: outcome.kind === "check_failed",
        ...stalenessBoundOf(operation),
        place,
      };
      sink.ended(ended);
      meter?.callEnded(ended);
    }
    return outcome;
  }
}

/** The jobs have ended with the load, so this handler is a part of the teardown, and its exception fails that. */
async function handleInTeardown(handle: () => unknown, onResult: (result: AttemptResult) => void): Promise<void> {
  try {
    await handle();
    onResult("succeeded");
  } catch (thrown) {
    onResult("failed");
    scriptContext.getStore()?.task.fail(thrown);
    throw thrown;
  }
}

function messageIdOf({ privateDatabase = "" }: ScriptClient, versionstamp: string, position: number): string {
  return `${privateDatabase} ${versionstamp} ${position}`;
}

/**
 * A call that ends because its client was closed says nothing about the cluster. A read of no ranges is not the script's: with it,
 * a session confirms its bookmark after a failover. If that fails, the script's read fails.
 */
function isCounted(operation: Recorded, outcome: Outcome): boolean {
  return outcome.kind === "failed"
    ? outcome.code !== "closed"
    : operation.kind === "commit" || operation.ranges.length > 0;
}

function stalenessBoundOf(operation: Recorded): Pick<Call, "maxStalenessMs"> {
  return operation.kind === "read" && operation.consistency.level === "bounded"
    ? { maxStalenessMs: operation.consistency.maxStalenessMs }
    : {};
}
