export { lagScenarioOf } from "../library/lag-scenario.ts";
export { renameRegions, rolesOf, rttMsToPrimary } from "../library/roles.ts";
export {
  type LoadedScenario,
  loadScenarioFile,
  reloaded,
  shownPath,
  withSettings,
} from "./load-scenario-file.ts";
export { loadOnTopology, onTopology, withLoadingNotes } from "./on-topology.ts";
export { requireCapabilities } from "./require-capabilities.ts";
export { requireMeasurable, requireMeasurableAtSome } from "./require-measurable.ts";
export { signalledDatacenters } from "./signalled-datacenters.ts";
export { withOverrides, withPoint } from "./with-overrides.ts";
