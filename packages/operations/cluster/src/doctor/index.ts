export { clusterFindings } from "./cluster-findings.ts";
export { examineCluster } from "./examine-cluster.ts";
export type { Finding } from "./finding.ts";
