export { SWEEP_POINTS_MAX } from "../limits.ts";
export { PLACEMENT_PATH, PRIMARY_REGION_PATH, settingsText } from "./apply-settings.ts";
export { isLagPath, isTopologyPath, mustFindSetting } from "./setting-paths.ts";
export {
  isLogarithmic,
  magnitudeOf,
  parseRange,
  parseSettings,
  parseValues,
  type SettingRange,
  type Settings,
  type SettingValue,
  settingValueOf,
  spreadOver,
} from "./setting-values.ts";
