export { registerHistories } from "./history-metrics.ts";
export { LagMetrics } from "./lag-metrics.ts";
export { registerMetrics } from "./metrics.ts";
export {
  registerCertificate,
  registerGivenUpMessages,
  registerIdentity,
  registerQueueLength,
  registerRefusals,
  registerStorage,
} from "./node-metrics.ts";
export { OperationMetrics } from "./operation-metrics.ts";
export { OperationWatch } from "./operation-watch.ts";
export { registerProcess } from "./process-metrics.ts";
