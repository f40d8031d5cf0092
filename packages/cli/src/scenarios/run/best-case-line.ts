// What a passing run says if its replicas were as fresh as replicas can be.
import { shellWord } from "@kvorum/base";
import type { Report } from "@kvorum/scenario";
import { shownPath } from "@kvorum/scenario/loading";

/** Empty, or one line with its line break. @param reports of one scenario, under each seed */
export function bestCaseLine(reports: readonly Report[], file: string): string {
  const hasPassed = reports.every(({ verdict, aborted }) => verdict === "passed" && !aborted);
  return hasPassed && reports.some(({ isBestCaseLag }) => isBestCaseLag)
    ? `Lag was only the network's, which is the best case. Try: npx kvorum sweep ${shellWord(shownPath(file))} --find lag\n`
    : "";
}
