// Ranks datacenters for a client: by latency, with ties broken by preference.
import { type ClientId, crc32Of, type DatacenterId, type Region, sharedUtf8 } from "@kvorum/base";

/** Round trips closer than this are equal: datacenters of one region are 1 ms apart, regions more than 5 ms. */
const RTT_TOLERANCE_MS = 3;

export interface RankedDatacenter {
  readonly datacenter: DatacenterId;
  readonly region: Region;
  readonly rttMs: number;
  /** One of the addresses that the client was opened with. */
  readonly named: boolean;
}

export interface ClientPlace {
  /** The client's declared region, or null. */
  readonly region: Region | null;
  readonly clientId: ClientId;
  /** All datacenters are equally near, so their round trips differ only by the load of the machine. */
  readonly isColocated?: boolean;
}

/**
 * Nearest first. Datacenters within RTT_TOLERANCE_MS of the fastest tie. Ties go to the client's region, then to an
 * address it was opened with, then to a pseudo-random order that is stable per client and spreads clients over a
 * region.
 */
export function rankDatacenters<T extends RankedDatacenter>(
  candidates: readonly T[],
  place: ClientPlace,
): readonly T[] {
  const fastestMs = Math.min(...candidates.map(({ rttMs }) => rttMs));
  const scored = candidates.map((candidate) => {
    const equallyNear = place.isColocated || candidate.rttMs <= fastestMs + RTT_TOLERANCE_MS;
    return { candidate, score: scoreOf(candidate, place, equallyNear ? fastestMs : candidate.rttMs) };
  });
  scored.sort((a, b) => compareScores(a.score, b.score) || drawOf(a.candidate, place) - drawOf(b.candidate, place));
  return scored.map(({ candidate }) => candidate);
}

function scoreOf(candidate: RankedDatacenter, place: ClientPlace, distanceMs: number): readonly number[] {
  const elsewhere = candidate.region === place.region ? 0 : 1;
  const unnamed = candidate.named ? 0 : 1;
  return [distanceMs, elsewhere, unnamed];
}

function drawOf({ datacenter }: RankedDatacenter, { clientId }: ClientPlace): number {
  return crc32Of(sharedUtf8(`${clientId}/${datacenter}`));
}

function compareScores(a: readonly number[], b: readonly number[]): number {
  const i = a.findIndex((part, at) => part !== b[at]);
  return i < 0 ? 0 : (a[i] ?? 0) - (b[i] ?? 0);
}
