// Runs one flood against a new node and measures outcomes, memory, and throughput before and after. Linux only.
import { readFileSync } from "node:fs";
import { type Kv, openKv } from "@kvorum/sdk";
import { NodeProcess } from "../../support/node-process.ts";
import { type Flood, writeListed } from "./floods.ts";

export interface FloodResult {
  readonly outcomes: Readonly<Record<string, number>>;
  readonly floodMs: number;
  /** Peak resident memory, before the flood and by its end. */
  readonly beforeMegabytes: number;
  readonly peakMegabytes: number;
  /** The time from the end of the flood to the end of the first full-speed round of writes; null if there was none. */
  readonly recoveryMs: number | null;
}

const ROUND_WRITES = 500;
const ROUNDS_BEFORE = 5;
const ROUNDS_AFTER_MAX = 20;
/** A round is at full speed with this share of the median speed before. */
const FULL_SPEED_SHARE = 0.8;

export async function runFlood(flood: Flood, settings: Record<string, unknown> = {}): Promise<FloodResult> {
  await using node = await NodeProcess.create();
  node.start(settings);
  await node.untilServing();
  using open = new DisposableStack();
  const kv = open.use(await openKv(node.address, { timeoutMs: 60_000 }));
  await writeListed(kv);
  const usualMs = await usualRoundMs(kv);
  const beforeMegabytes = peakMegabytesOf(node);
  const beganAtMs = performance.now();
  const outcomes: Record<string, number> = {};
  for (const outcome of await flood(node, open)) {
    outcomes[outcome] = (outcomes[outcome] ?? 0) + 1;
  }
  // This is served after the lists whose responses are never read.
  await Array.fromAsync(kv.list({ prefix: ["listed"] }));
  const floodMs = Math.round(performance.now() - beganAtMs);
  const recoveryMs = await recoveryMsOf(kv, usualMs);
  return { outcomes, floodMs, beforeMegabytes, peakMegabytes: peakMegabytesOf(node), recoveryMs };
}

async function usualRoundMs(kv: Kv): Promise<number> {
  const roundsMs: number[] = [];
  while (roundsMs.length < ROUNDS_BEFORE) {
    roundsMs.push(await roundMs(kv));
  }
  return roundsMs.toSorted((a, b) => a - b)[ROUNDS_BEFORE >> 1] ?? 0;
}

async function recoveryMsOf(kv: Kv, usualMs: number): Promise<number | null> {
  const beganAtMs = performance.now();
  for (let round = 0; round < ROUNDS_AFTER_MAX; round++) {
    if ((await roundMs(kv)) * FULL_SPEED_SHARE <= usualMs) {
      return Math.round(performance.now() - beganAtMs);
    }
  }
  return null;
}

async function roundMs(kv: Kv): Promise<number> {
  const beganAtMs = performance.now();
  await Promise.all(Array.from({ length: ROUND_WRITES }, (_, i) => kv.set(["round", i], i)));
  return performance.now() - beganAtMs;
}

function peakMegabytesOf(node: NodeProcess): number {
  const pid = /"pid":(\d+)/.exec(readFileSync(String(node.settings.logFile), "utf8"))?.[1];
  const kibibytes = /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
  return Math.round((Number(kibibytes) * 1024) / 1e6);
}
