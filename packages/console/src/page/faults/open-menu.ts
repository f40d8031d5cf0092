// The callback with which the map and its table open the fault menu.
import type { Target } from "./fault-menu.ts";

/** @param opener the menu stands beside it, and gives the focus back to it */
export type OpenMenu = (target: Target, opener: HTMLElement) => void;
