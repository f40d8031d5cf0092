// The cluster that `kvorum dev` starts when none is named. Its data stays for the next run.

import { basename, resolve } from "node:path";
import { KvorumError } from "@kvorum/base";
import {
  type ClusterRecord,
  killNow,
  launchCluster,
  linkDataDirectory,
  removeCluster,
  removePointers,
} from "@kvorum/launchers";
import { describeDelays, type Topology } from "@kvorum/wan";
import type { CliContext } from "../../frame/cli-context.ts";
import { DATA_DIRECTORY_DEFAULT } from "./limits.ts";

export interface ManagedClusterOptions {
  readonly topology: Topology;
  readonly dataDirectory: string;
  readonly processes: number | undefined;
  readonly portOffset: number | undefined;
  readonly upOptions: readonly string[];
  readonly signal: AbortSignal;
  /** Receives a function that kills the nodes, as soon as there are any. */
  readonly onKillable: (kill: () => void) => void;
}

export interface ManagedCluster extends AsyncDisposable {
  readonly record: ClusterRecord;
}

/** @throws KvorumError data_locked, data_mismatch — and what launchCluster throws */
export async function startManagedCluster(
  context: CliContext,
  options: ManagedClusterOptions,
): Promise<ManagedCluster> {
  const { topology, dataDirectory, processes, portOffset, upOptions, signal, onKillable } = options;
  const named = resolve(context.directory, dataDirectory);
  const { progress } = context;
  try {
    if (named === resolve(context.directory, DATA_DIRECTORY_DEFAULT)) {
      await linkDataDirectory(named, basename(context.directory));
    }
    const { record, status, ignored } = await launchCluster({
      startDirectory: context.directory,
      topology,
      dataDirectory,
      processes,
      portOffset,
      upOptions,
      signal,
      seed: 1,
      wan: true,
      adversaryBoundMs: null,
      settings: {},
      detached: false,
      onProgress: progress.show,
      onRecord: (started) => onKillable(() => killNow(started)),
    });
    progress.clear();
    for (const note of [...ignored, ...describeDelays(status.datacenters.flatMap(({ node }) => node ?? []))]) {
      context.stderr.write(`${note}\n`);
    }
    const stop = async (): Promise<void> => {
      await removeCluster(record, { keep: true });
      await removePointers(context.directory, record.id);
    };
    return { record, [Symbol.asyncDispose]: stop };
  } catch (cause) {
    const { code, details } = KvorumError.from(cause);
    if (code !== "data_locked" || details.isBeyondLocks === true) {
      throw cause;
    }
    const remedy = `to share it: --cluster ${dataDirectory}\nto start a separate one: --data DIR\nto stop it: kvorum down`;
    throw new KvorumError("data_locked", `the cluster in ${dataDirectory} is already running`, { cause, remedy });
  } finally {
    progress.clear();
  }
}
