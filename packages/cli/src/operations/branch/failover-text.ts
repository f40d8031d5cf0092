// Formats a failover's result: the primary regions, how long writes were unavailable, and what was lost.

import { counted, formatRoughMs } from "@kvorum/base";
import type { Failover } from "@kvorum/cluster";
import { TOKEN_DATABASE } from "@kvorum/kv";
import { LOST_KEYS_SHOWN_MAX } from "../../limits.ts";
import type { Paint } from "../../output/paint.ts";
import { keyDocument } from "./command-document.ts";

type Lost = NonNullable<Failover["lost"]>;

/** Ends with a newline. */
export function formatFailover(failed: Failover, paint: Paint, clusterFlag = ""): string {
  const { fromRegion, toRegion, forced, epoch, lost } = failed;
  const how = forced ? "by force" : "as planned";
  const lines = [
    `${paint.good(toRegion)} is now the primary region (was ${fromRegion}); moved ${how}, epoch ${epoch}`,
    formatPause(failed),
    ...(lost === null ? [paint.good("nothing was lost")] : formatLost(lost)),
    ...formatNext(failed, clusterFlag),
  ];
  return `${lines.join("\n")}\n`;
}

/** A lost region is down before the failover is forced: report that time and the failover's duration separately. */
function formatPause({ fromRegion, toRegion, forced, pauseMs, silenceMs }: Failover): string {
  if (pauseMs === null) {
    return forced
      ? "no write has been acknowledged yet, or this token has no write access: check kvorum status"
      : "the write pause was not measured: this token has no write access";
  }
  if (!forced) {
    return `no write was acknowledged for ${Math.round(pauseMs)} ms`;
  }
  const took = `${formatRoughMs(pauseMs)} from the command to the next acknowledged write`;
  return silenceMs === null || fromRegion === toRegion
    ? took
    : `no leader in ${fromRegion} had been heard for ${formatRoughMs(silenceMs)}; ${took}`;
}

/** Next steps for when the old region is back. */
function formatNext({ lost, ended, fromRegion, toRegion }: Failover, clusterFlag: string): readonly string[] {
  const lines: string[] = [];
  if (lost !== null && lost.keys.length > 0) {
    const when = fromRegion === toRegion ? "the old voters are" : `${fromRegion} is`;
    lines.push(`when ${when} back, kvorum branch list${clusterFlag} shows the lost writes that it retained`);
  }
  if (lost?.exact === false && ended !== undefined) {
    lines.push(
      `for the certificate once all old voters answer: kvorum branch certificate ${ended.voters.join(" ")} --epoch ${ended.epoch}${clusterFlag}`,
    );
  }
  return lines;
}

/** The certificate, a line each. */
export function formatLost(lost: Lost): readonly string[] {
  if (lost.commits === null) {
    const known = lost.entries === 0 ? "" : ` (at least ${counted(lost.entries, "entry", "entries")})`;
    return [`lost: an unknown number of commits${known}: ${lost.reason}`];
  }
  const commits = counted(lost.commits, "commit");
  const age = lost.oldestAgeMs === null ? "" : `, the oldest ${Math.round(lost.oldestAgeMs)} ms before the end`;
  const span = lost.spanMs === null ? "" : `, written within ${Math.round(lost.spanMs)} ms`;
  const bytes = lost.bytes === null ? "an unknown size" : counted(lost.bytes, "byte");
  const size = `${counted(lost.entries, "entry", "entries")}, ${bytes}, ${counted(lost.keys.length, "key")}${span}${age}`;
  const doubt = lost.exact ? "" : " (approximate)";
  const headline = lost.commits === 0 && lost.exact ? "no acknowledged commit was lost" : `lost: ${commits} (${size})`;
  return [`${headline}${doubt}: ${lost.reason}`, ...formatKeys(lost.keys)];
}

function formatKeys(keys: Lost["keys"]): readonly string[] {
  if (keys.length === 0) {
    return [];
  }
  const names = keys.slice(0, LOST_KEYS_SHOWN_MAX).map(({ database, key }) => {
    const where = database === "" ? "" : ` in ${database}`;
    return `${JSON.stringify(keyDocument(key))}${where}`;
  });
  const more = keys.length > names.length ? ` and ${keys.length - names.length} more (--json names them all)` : "";
  return [
    `lost keys: ${names.join(", ")}${more}`,
    ...(keys.some(({ database }) => database === TOKEN_DATABASE)
      ? ["token changes were lost, so a revoked token may be valid again: check kvorum token list"]
      : []),
  ];
}
