// The finite CPU and disk of a simulated datacenter. Client operations queue for the CPU. Peer messages use its time too, but do not
// wait behind operations, since a real node reads its sockets in turn.
import { createInstantMs, type Prng } from "@kvorum/base";
import type { MachineLoad } from "@kvorum/cluster/portable";
import type { Operation } from "@kvorum/kv";
import type { Clock, PeerTransport } from "@kvorum/replica";
import { QUICK_FLUSH_MS_MAX } from "@kvorum/storage";
import { dataBytes, operationBytes } from "@kvorum/transport";
import { LinkQueue, type Machine } from "@kvorum/wan";
import { CPU_BACKLOG_MS_MAX } from "./limits.ts";

interface SimMachineOptions {
  readonly machine: Machine;
  readonly clock: Clock;
  readonly random: Prng;
}

export class SimMachine {
  readonly startMs: number;
  readonly #options: SimMachineOptions;
  readonly #cpu = new LinkQueue();
  readonly #disk = new LinkQueue();
  #cpuFreeAtMs = Number.NEGATIVE_INFINITY;
  #messagesDoneAtMs = Number.NEGATIVE_INFINITY;
  #blockedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(options: SimMachineOptions) {
    this.#options = options;
    this.startMs = options.machine.startMs;
  }

  get load(): MachineLoad {
    const nowMs = this.#options.clock.now();
    return { cpu: this.#cpu.busyMs(nowMs), disk: this.#disk.busyMs(nowMs) };
  }

  /** Calls back when the CPU has processed the operation. @returns false if too much is waiting */
  accept(operation: Operation, onProcessed: () => void): boolean {
    const { machine, clock } = this.#options;
    const nowMs = clock.now();
    if (this.#cpuFreeAtMs - nowMs > CPU_BACKLOG_MS_MAX) {
      return false;
    }
    const wakeUpMs = this.#cpuFreeAtMs > nowMs ? 0 : this.#draw(machine.wakeUpMs);
    this.#charge(this.cpuMsOf(operation, 0), 0);
    clock.callAt(createInstantMs(this.#cpuFreeAtMs + wakeUpMs), () => this.#afterFlush(onProcessed));
    return true;
  }

  /** The CPU time of an operation and its response. */
  cpuMsOf(operation: Operation, responseBytes: number): number {
    const { readCpuMs, writeCpuMs, cpuBytesPerSecond } = this.#options.machine;
    const bytes = operationBytes({ operation }) + responseBytes;
    return (operation.kind === "read" ? readCpuMs : writeCpuMs) + (1e3 * bytes) / cpuBytesPerSecond;
  }

  /** Charges the CPU for a response. @returns the time that its client takes, in ms */
  respond(contentBytes: number): number {
    this.#charge(0, contentBytes);
    return this.#draw(this.#options.machine.clientMs);
  }

  /** The duration of a flush, until the process has noticed its end. */
  flushMs(logBytes: number): number {
    const { machine, clock } = this.#options;
    const writingMs = (1e3 * logBytes) / machine.diskBytesPerSecond;
    this.#disk.enqueue(clock.now(), writingMs);
    const durationMs = machine.flushMs + writingMs;
    if (durationMs < QUICK_FLUSH_MS_MAX) {
      this.#blockedUntilMs = clock.now() + durationMs;
    }
    return durationMs + this.#draw(machine.wakeUpMs);
  }

  /** Messages are handled in order, when the CPU has processed them. Pings measure the link alone, as on processes. */
  receiving(transport: PeerTransport): PeerTransport {
    const { machine, clock } = this.#options;
    return {
      send: (to, message) => transport.send(to, message),
      onMessage: (handler) =>
        transport.onMessage((from, message) => {
          if (message.kind === "ping" || message.kind === "pong") {
            handler(from, message);
            return;
          }
          const nowMs = clock.now();
          const startAtMs =
            this.#messagesDoneAtMs > nowMs ? this.#messagesDoneAtMs : nowMs + this.#draw(machine.wakeUpMs);
          this.#messagesDoneAtMs = startAtMs + this.#charge(0, message.kind === "part" ? 0 : dataBytes(message));
          clock.callAt(createInstantMs(this.#messagesDoneAtMs), () => handler(from, message));
        }),
    };
  }

  /** A quick flush blocks a real node's event loop, so the writes that arrive meanwhile share the next entry. */
  #afterFlush(callback: () => void): void {
    const { clock } = this.#options;
    if (clock.now() < this.#blockedUntilMs) {
      clock.callAt(createInstantMs(this.#blockedUntilMs), callback);
    } else {
      callback();
    }
  }

  /** @returns the CPU time */
  #charge(fixedMs: number, sizeBytes: number): number {
    const { machine, clock } = this.#options;
    const durationMs = fixedMs + (1e3 * sizeBytes) / machine.cpuBytesPerSecond;
    this.#cpuFreeAtMs = this.#cpu.enqueue(clock.now(), durationMs);
    return durationMs;
  }

  /** Exponentially distributed. */
  #draw(meanMs: number): number {
    return -meanMs * Math.log(1 - this.#options.random.float());
  }
}
