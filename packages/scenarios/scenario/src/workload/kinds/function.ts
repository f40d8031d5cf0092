// A workload whose operation is a function of the scenario's script. The script's run records it, and decides its checks.
import { mustExist, type Prng } from "@kvorum/base";
import type { ClusterKv } from "@kvorum/cluster";
import type { Check } from "@kvorum/report";
import { z } from "zod";
import { functionNameText } from "../../common-schema.ts";
import type { LoadPhase } from "../arrivals.ts";
import { loadFields, ONE_RATE } from "../load-schema.ts";
import { type ClientOperation, planOperations } from "../plan-operations.ts";
import type { ScriptApps } from "../script-apps.ts";
import { type FunctionClient, WorkloadDriver } from "../workload-driver.ts";
import type { WorkloadKind } from "../workload-kind.ts";

/** The operation of a workload of kind `function`. It has ended when its promise has settled. */
export type WorkloadFunction<App = unknown> = (kv: ClusterKv, operation: WorkloadOperation<App>) => Promise<unknown>;

/** The context of one run of a workload's function. */
export interface WorkloadOperation<App = unknown> extends ScriptApps<App> {
  /** The workload's `clientRegion`, or one of its list. */
  readonly region: string;
  /** Counts the operations of this workload in this region from 0, including those of the warm-up. */
  readonly number: number;
  /** The workload's random stream, which the seed decides, also on a real cluster. */
  readonly random: Prng;
}

const functionSchema = z
  .strictObject({
    kind: z.literal("function").describe("Calls your own function. Available in scripts, not in YAML."),
    ...loadFields,
    name: functionNameText.describe("for expectations and the report; several function workloads may share it"),
    run: z
      .custom<WorkloadFunction>(
        (run) => typeof run === "function",
        "expected a function such as async (kv) => { … }, which only a script can have: kvorum scenario new NAME.ts",
      )
      .describe("an async function that gets a client"),
  })
  .refine(...ONE_RATE)
  .readonly();

type FunctionWorkload = z.output<typeof functionSchema>;
type FunctionOperation = ClientOperation & { readonly number: number };

export const functionKind = {
  schema: functionSchema,
  counts: [],
  describe: () => "a function of the script",
  createDriver: (workload, name, context) => new FunctionDriver(workload, name, context),
} satisfies WorkloadKind<FunctionWorkload>;

class FunctionDriver extends WorkloadDriver<FunctionOperation, FunctionWorkload> {
  readonly counts = {};
  readonly checks: readonly Check[] = [];
  readonly #random = this.context.random.stream("function");
  #clients: readonly FunctionClient[] = [];

  async prepare(): Promise<void> {
    const functions = mustExist(this.context.functions, "the run of a script");
    const request = { region: this.region, name: this.name };
    this.#clients = await Promise.all(
      Array.from({ length: this.workload.clients }, () => functions.openClient(request)),
    );
  }

  plan(phases: readonly LoadPhase[]): Iterable<FunctionOperation> {
    let planned = 0;
    return planOperations(this.workload, {
      phases,
      random: this.context.random,
      choose: () => ({ number: planned++ }),
    });
  }

  async execute({ clientNumber, number }: FunctionOperation, intendedAtMs: number): Promise<void> {
    const { run } = this.workload;
    const operation = { region: this.region, number, random: this.#random };
    await this.#clientAt(clientNumber).run(intendedAtMs, (kv, apps) => run(kv, { ...operation, ...apps }));
  }

  override refuse({ clientNumber }: FunctionOperation, intendedAtMs: number): void {
    this.#clientAt(clientNumber).refuse(intendedAtMs);
  }

  #clientAt(number: number): FunctionClient {
    return mustExist(this.#clients[number], `client ${number}`);
  }
}
