// Maps names to an emulated cluster's time implementations.
import type { ClusterTime } from "./cluster-time.ts";
import { RealTime } from "./real-time.ts";
import { VirtualTime } from "./virtual-time.ts";

export function timeOf(time: "virtual" | "real" | ClusterTime = "virtual"): ClusterTime {
  if (typeof time === "object") {
    return time;
  }
  return time === "real" ? new RealTime() : new VirtualTime();
}
