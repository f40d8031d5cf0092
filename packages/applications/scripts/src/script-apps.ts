// The copies of a script's application, as its functions, its play, its setup and its teardown get them.
import { formatList, KvorumError } from "@kvorum/base";
import type { ScriptApps } from "@kvorum/scenario";
import type { ApplicationCopy } from "@kvorum/script-host";

/** @param copies by region; empty without an application */
export function scriptAppsOf(copies: ReadonlyMap<string, ApplicationCopy>, ownRegion: string): ScriptApps {
  return {
    app: copies.get(ownRegion)?.exports,
    appIn: (region) => {
      const copy = copies.get(region);
      if (copy === undefined) {
        const found =
          copies.size === 0
            ? 'the script has no application; add application: () => import("./main.ts")'
            : `there are copies in ${formatList([...copies.keys()])}; name one of those, or add the region to the topology`;
        throw new KvorumError("invalid_argument", `appIn(${JSON.stringify(region)}) found no copy: ${found}`);
      }
      return copy.exports;
    },
  };
}
