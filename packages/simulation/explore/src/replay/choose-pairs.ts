// Chooses the pairs of recorded requests that could race: a write with itself, and two requests whose keys conflict.
import type { Recording, SavedRequest } from "@kvorum/hook/recording";
import { PAIRS_PER_ROUTES_MAX } from "../limits.ts";
import { conflicts } from "../model/footprint.ts";

/** The earlier request first. */
export type RequestPair = readonly [SavedRequest, SavedRequest];

export function pairsOf({ requests, isOnePair }: Recording): readonly RequestPair[] {
  const [first, second = first] = requests;
  return isOnePair && first && second ? [[first, second]] : choosePairs(requests);
}

function choosePairs(requests: readonly SavedRequest[]): readonly RequestPair[] {
  // The first of a route may create what the last one updates.
  const doubleClicks = [...Map.groupBy(requests.filter(isWrite), ({ route }) => route).values()].flatMap((writes) =>
    writes.filter((_, i) => i === 0 || i === writes.length - 1).map((request): RequestPair => [request, request]),
  );
  const byRoutes = new Map<string, RequestPair[]>();
  // Neighbors first: they are the likeliest to replay on the same data.
  for (let distance = 1; distance < requests.length; distance++) {
    for (const [i, later] of requests.slice(distance).entries()) {
      const earlier = requests[i] ?? later;
      const routes = [earlier.route, later.route].sort().join("\n");
      const chosen = byRoutes.get(routes) ?? [];
      if (chosen.length < PAIRS_PER_ROUTES_MAX && mayRace(earlier, later)) {
        byRoutes.set(routes, [...chosen, [earlier, later]]);
      }
    }
  }
  return [...doubleClicks, ...[...byRoutes.values()].flat()];
}

function isWrite({ writes, hasEnqueued }: SavedRequest): boolean {
  return writes.length > 0 || hasEnqueued;
}

/** The keys of a queue handler are not known, so a request that enqueues may conflict with any write. */
function mayRace(one: SavedRequest, other: SavedRequest): boolean {
  return conflicts(one, other) || (isWrite(one) && isWrite(other) && (one.hasEnqueued || other.hasEnqueued));
}
