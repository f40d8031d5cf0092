export { hasLoadedPackages, importScripts } from "./import-scripts.ts";
