// Reports the result of a commit.

import { counted, formatRoughMs } from "@kvorum/base";
import type { Kv, KvCommitError, KvCommitResult } from "@kvorum/sdk";
import { timed } from "./client.ts";
import type { CommandReport } from "./run-command.ts";

/** Commits and prints the result. A failed check gives exit code 1. */
export async function reportCommit(
  kv: Pick<Kv, "bookmark">,
  commit: () => Promise<KvCommitResult | KvCommitError>,
): Promise<CommandReport> {
  const [result, tookMs] = await timed(commit);
  const { bookmark } = kv;
  if (!result.ok) {
    return {
      document: { ok: false, versionstamp: null, bookmark, tookMs },
      text: `not committed: a check failed (${formatRoughMs(tookMs)})\n`,
      exitCode: 1,
    };
  }
  const { ok, versionstamp, datacentersDurable } = result;
  const durable = `durable in ${counted(datacentersDurable, "datacenter")}`;
  return {
    document: { ok, versionstamp, datacentersDurable, bookmark, tookMs },
    text: `committed at versionstamp ${versionstamp} in ${formatRoughMs(tookMs)}, ${durable}\n`,
  };
}
