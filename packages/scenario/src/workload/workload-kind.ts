// What there is to know of a kind of workload: a file in kinds/ has all of it, and workload-schema.ts lists them.
import type { Prng } from "@kvorum/base";
import type { z } from "zod";
import type { WorkloadContext, WorkloadDriver } from "./workload-driver.ts";

/** Its methods are only asked about workloads of the kind. */
export interface WorkloadKind<Workload> {
  /** What stands in a scenario file, and what becomes of it. */
  readonly schema: z.ZodType<Workload>;
  /** What its driver counts: the names stand in the report, and expectations take them from here. */
  readonly counts: readonly string[];
  /** Where it has clients beside those in clientRegion, and at which fields the file says so. */
  otherRegions?(workload: Workload): readonly RegionField[];
  /** What its clients do, in words for people. */
  describe(workload: Workload): string;
  /** The fields of each workload of this kind that the simulator may add to a seed. Region and rate are drawn for it. */
  draw?(random: Prng, regions: readonly string[]): readonly Readonly<Record<string, unknown>>[];
  /** @param name what the workload is called in expectations and in the report */
  createDriver(workload: Workload, name: string, context: WorkloadContext): WorkloadDriver;
}

export interface RegionField {
  /** Undefined: the file leaves it to the default. */
  readonly region: string | undefined;
  readonly path: readonly (string | number)[];
}

/** The counts of a driver whose kind names these. */
export type CountsOf<Names extends readonly string[]> = Readonly<Record<Names[number], number>>;
