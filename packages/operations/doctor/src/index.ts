export { clusterFindings, SLOW_DISK_REMEDY } from "./cluster-findings.ts";
export { type Examined, examineCluster } from "./examine-cluster.ts";
export type { Finding } from "./finding.ts";
