// The callback with which the map and its table open the fault menu.
import type { Target } from "./fault-menu.ts";

/** @param opener the menu opens beside it, and returns the focus to it */
export type OpenMenu = (target: Target, opener: HTMLElement) => void;
