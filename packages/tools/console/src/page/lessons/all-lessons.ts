// The lessons, in the order in which they build on each other.
import { CUT_CABLE } from "./cut-cable.ts";
import type { Lesson } from "./lesson.ts";
import { LOST_REGION } from "./lost-region.ts";
import { OWN_WRITES } from "./own-writes.ts";
import { QUEUE_FAILOVER } from "./queue-failover.ts";
import { STALE_READ } from "./stale-read.ts";
import { THREE_VOTERS } from "./three-voters.ts";

export const LESSONS: readonly Lesson[] = [
  STALE_READ,
  OWN_WRITES,
  THREE_VOTERS,
  CUT_CABLE,
  LOST_REGION,
  QUEUE_FAILOVER,
];
