export { type LoadedScenario, loadScenarioFile, shownPath, withSettings } from "./load-scenario-file.ts";
export { requireCapabilities } from "./require-capabilities.ts";
