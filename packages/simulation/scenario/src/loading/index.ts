export { hasLoadedPackages } from "../host/modules.ts";
export { type LoadedScenario, loadScenarioFile, reloaded, shownPath, withSettings } from "./load-scenario-file.ts";
export { requireCapabilities } from "./require-capabilities.ts";
export { signalledDatacenters } from "./signalled-datacenters.ts";
