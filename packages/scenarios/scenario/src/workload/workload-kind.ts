// The definition of a workload kind. Each has a file in kinds/, and workload-schema.ts lists them.
import type { Prng } from "@kvorum/base";
import type { z } from "zod";
import type { InOneRegion } from "./load-schema.ts";
import type { WorkloadContext, WorkloadDriver } from "./workload-driver.ts";

/** Its methods are called only with workloads of this kind. */
export interface WorkloadKind<Workload> {
  /** Parses the workload in a scenario file. */
  readonly schema: z.ZodType<Workload>;
  /** The names of its driver's counts, used in the report and in expectations. */
  readonly counts: readonly string[];
  /** It chooses its databases itself. On an existing cluster they are always temporary, since an application may use the same names. */
  readonly hasOwnDatabase?: true;
  /** The regions of its clients other than clientRegion, with the fields that name them. */
  otherRegions?(workload: Workload): readonly RegionField[];
  /** A human-readable description of what its clients do. */
  describe(workload: InOneRegion<Workload>): string;
  /** The fields of each workload of this kind that the simulator may add to a seed. Region and rate are drawn for it. */
  draw?(random: Prng, regions: readonly string[]): readonly Readonly<Record<string, unknown>>[];
  /** @param name the workload's name in expectations and in the report */
  createDriver(workload: InOneRegion<Workload>, name: string, context: WorkloadContext): WorkloadDriver;
}

export interface RegionField {
  /** Undefined if the file uses the default. */
  readonly region: string | undefined;
  readonly path: readonly (string | number)[];
}

/** The counts of a driver whose kind names these. */
export type CountsOf<Names extends readonly string[]> = Readonly<Record<Names[number], number>>;
