export type { CallEvent, HexRange, ReadEvent, RequestEvent } from "./events.ts";
export { RECENT_REQUESTS_MAX } from "./limits.ts";
export type {
  Finding,
  FindingKind,
  FindingSummary,
  Profile,
  ProfiledCall,
  ProfiledRequest,
  ProfileSource,
  RouteSummary,
  Traffic,
} from "./profile.ts";
export { RoundTripCounter } from "./round-trip-counter.ts";
export { logPositionOf } from "./write-ledger.ts";
