// Runs the copies of an application against a cluster, and feeds their requests to the profiler.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { addressesOf, type ClusterRecord, LiveCluster } from "@kvorum/launchers";
import type { DevHookConfig, HookMessage } from "@kvorum/preload/dev-protocol";
import type { Profiler } from "@kvorum/profile/profiler";
import { completeAccess } from "@kvorum/protocol/client";
import { openSubmitter, PRELOAD_SUFFIX } from "@kvorum/sdk";
import { Copy, type CopyOptions } from "../application/application-copy.ts";
import { type Databases, MEMORY_PREFIX } from "../application/databases.ts";
import { HookServer } from "../application/hook-server.ts";
import type { Invocation } from "../application/invocation.ts";
import { readPreloadBundle, writePortTable, writePreload } from "../application/preload-files.ts";
import { BroadcastRelay } from "./broadcast-relay.ts";
import { HookConnections } from "./hook-connections.ts";
import { LeaderClient } from "./leader-client.ts";
import { CLUSTER_TIMEOUT_MS } from "./limits.ts";
import type { SessionRecorder } from "./session-recorder.ts";

/** Receives the output of the copies when there are several. */
interface ApplicationTerminal {
  applicationLine(region: string, stream: "stdout" | "stderr", text: string): void;
  /** Called once all copies have stopped. */
  flush(): void;
}

export interface SupervisorOptions {
  readonly directory: string;
  readonly invocation: Invocation;
  readonly record: ClusterRecord;
  readonly ownsCluster: boolean;
  readonly regions: readonly string[];
  /** One per region. */
  readonly ports: readonly number[];
  readonly overridesPort: boolean;
  readonly json: boolean;
  readonly profiler: Profiler;
  readonly terminal: ApplicationTerminal;
  readonly databases: Databases;
  readonly recorder: SessionRecorder | undefined;
}

/** Disposing of it stops the copies and completes the profile. */
export class Supervisor implements AsyncDisposable {
  readonly copies: Copy[] = [];
  readonly #options: SupervisorOptions;
  readonly #opened = new AsyncDisposableStack();
  #temporaryDirectory = "";

  constructor(options: SupervisorOptions) {
    this.#options = options;
  }

  /** @throws KvorumError unreachable — the cluster; invalid_argument — the command cannot be started */
  async start(): Promise<void> {
    const { directory, invocation, record, regions, ports, overridesPort, terminal } = this.#options;
    this.#temporaryDirectory = mkdtempSync(join(tmpdir(), "kvorum-dev-"));
    this.#opened.defer(() => rmSync(this.#temporaryDirectory, { recursive: true, force: true }));
    const bundle = await readPreloadBundle("dev-preload", this.#temporaryDirectory);
    // With certificates as PEM, so that the application need not read files.
    const cluster = {
      addresses: addressesOf(record.datacenters),
      access: completeAccess(record.access ?? {}, process.env),
    };
    const server = await this.#openServer(cluster);
    const supervisorPort = await server.listen();
    const cronRegion = regions.find((region) => region === record.topology.primaryRegion) ?? regions[0];
    this.#opened.defer(async () => {
      await Promise.all(this.copies.map(({ tree }) => tree.stop()));
      terminal.flush();
    });
    for (const [i, region] of regions.entries()) {
      const port = ports[i] ?? 0;
      const nodeOptions = await writePreload<DevHookConfig>(bundle, {
        ...cluster,
        region,
        supervisorPort,
        port,
        overridesPort,
        token: server.createToken(region),
        copyPorts: ports,
        hasSeparateFrontend: invocation.hasSeparateFrontend,
        portTablePath: this.#portTablePath(region),
        preloadPath: join(this.#temporaryDirectory, `${region}${PRELOAD_SUFFIX}`),
        runsCron: region === cronRegion,
        primaryRegion: record.topology.primaryRegion,
        isRecording: this.#options.recorder !== undefined,
      });
      this.copies.push(
        await Copy.start({
          region,
          invocation,
          directory,
          port,
          setsPort: overridesPort,
          nodeOptions,
          output: this.#outputOf(region),
        }),
      );
    }
    this.#shareInput();
  }

  /**
   * Watchers such as esbuild's end with their standard input. It is read once all copies exist, so that each gets all of it. A
   * terminal's is not read: that would stop a background job.
   */
  #shareInput(): void {
    for (const { tree } of this.copies) {
      if (tree.child.stdin !== null && !process.stdin.isTTY) {
        process.stdin.setMaxListeners(0).pipe(tree.child.stdin.on("error", () => {})); // the copy need not read it
      }
    }
  }

  kill(): void {
    for (const { tree } of this.copies) {
      tree.kill();
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#opened.disposeAsync();
  }

  async #openServer({ addresses, access }: Pick<DevHookConfig, "addresses" | "access">): Promise<HookServer> {
    const { record, ownsCluster, profiler, databases, recorder } = this.#options;
    const submitter = await openSubmitter(addresses, { ...access, timeoutMs: CLUSTER_TIMEOUT_MS });
    this.#opened.defer(() => submitter.close());
    const leader = new LeaderClient(submitter, record.topology.primaryRegion);
    // In its own cluster also those of earlier runs that were killed.
    this.#opened.defer(() => leader.dropDatabases(ownsCluster ? MEMORY_PREFIX : databases.memoryPrefix));
    const relay = new BroadcastRelay(this.#opened.use(new LiveCluster(record)));
    const onMessage = (region: string, message: HookMessage): void => {
      this.copies.find((copy) => copy.region === region)?.observe(message);
      if (message.kind === "listening") {
        this.#writePortTables();
      }
    };
    const connections = new HookConnections({ profiler, leader, databases, relay, recorder, onMessage });
    return this.#opened.use(new HookServer((region, send) => connections.connect(region, send)));
  }

  /** Until a copy's own server listens, its connections are refused instead of reaching another copy's. */
  #writePortTables(): void {
    const named = this.copies.flatMap(({ portTable }) => Object.keys(portTable));
    for (const { region, portTable } of this.copies) {
      writePortTable(this.#portTablePath(region), {
        ...Object.fromEntries(named.map((port) => [port, 0])),
        ...portTable,
      });
    }
  }

  #portTablePath(region: string): string {
    return join(this.#temporaryDirectory, `${region}.ports.json`);
  }

  #outputOf(region: string): CopyOptions["output"] {
    const { regions, json, terminal } = this.#options;
    if (regions.length === 1) {
      return json ? "stderr" : "terminal";
    }
    return (stream, line) => terminal.applicationLine(region, stream, line);
  }
}
