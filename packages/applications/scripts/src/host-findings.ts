// What the report says about how a script's code was hosted.
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { formatList } from "@kvorum/base";
import type { Check } from "@kvorum/report";
import { type ModuleLoader, REAL_WAITS_SHOWN_MAX, type RealWaits } from "@kvorum/script-host";

/** A check appears only to fail. */
export function realWaitChecks({ measured }: RealWaits): readonly Check[] {
  const detail = `${listOf(measured).join("; ")}. Virtual time does not wait for that, so those operations have no latency. Replace the wait with a timer, or run without --on sim`;
  return measured.size === 0 ? [] : [{ name: "script: no operation waits on real time", ok: false, detail }];
}

export function realWaitWarnings({ measured, unmeasured, remote }: RealWaits): readonly string[] {
  const others = listOf([...unmeasured].filter((wait) => !measured.has(wait)));
  return [
    remote.size > 0 &&
      `Virtual time stood still during fetch at ${formatList(listOf(remote))}, so the latencies leave out those requests.`,
    others.length > 0 &&
      `Virtual time advanced while the script waited on real time, so the seed may not repeat this run: ${others.join("; ")}.`,
  ].filter((warning) => warning !== false);
}

/**
 * For a script whose code runs in several regions. Beside an application, its other imports are taken for its own helpers. So is
 * another script, whose scenario it extends.
 */
export function sharedMemoryWarnings({ importedFiles }: ModuleLoader): readonly string[] {
  const { byScript, asApplication } = importedFiles;
  const [first, ...others] = [...byScript].filter(
    (file) =>
      (asApplication.size === 0 || asApplication.has(file)) && !/\bdefineScenario\(/.test(readFileSync(file, "utf8")),
  );
  return first === undefined
    ? []
    : [
        `All regions share the memory of ${basename(first)}${others.length > 0 ? " and other imports" : ""}; \`application\` gives each a copy.`,
      ];
}

function listOf(texts: Iterable<string>): readonly string[] {
  return [...texts].slice(0, REAL_WAITS_SHOWN_MAX);
}
