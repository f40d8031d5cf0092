// kvorum import --from-deno URL: copies a database that is reachable only by KV Connect, and compares the copy with it.
import { createHash } from "node:crypto";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import {
  compareWithSource,
  type Differences,
  findUnusedPrefixes,
  type PrefixCount,
  parseSource,
  RemoteDatabase,
  RemoteImport,
  type RemotePosition,
} from "@kvorum/backup/remote";
import { counted, formatDuration, formatExactMs, isTransient, KvorumError, shellWord } from "@kvorum/base";
import type { Key } from "@kvorum/keyspace";
import { environment } from "@kvorum/runtime";
import { encodeJsonValue, excerpt } from "@kvorum/sdk/typed-json";
import { formatKey } from "@kvorum/sdk/value-text";
import type { CliContext } from "../../frame/cli-context.ts";
import type { CommandReport } from "../../frame/run-command.ts";
import type { PrefixExpiry } from "../../input/prefix-expiry-option.ts";
import { formatTable } from "../../output/table.ts";
import { createPosition, mustReadPosition, PositionWriter, type UrlState } from "./import-position.ts";
import { type ImportTarget, type TargetOptions, withImportTarget } from "./import-target.ts";
import {
  describeOrder,
  type Finding,
  reportFindings,
  reportInterruption,
  warnOfLostPosition,
  writeInput,
} from "./write-input.ts";

/** How often an import from a URL writes its progress to a log, in ms. */
const IMPORT_LOG_INTERVAL_MS = 10_000;

export interface UrlImportOptions extends TargetOptions {
  readonly resume?: boolean;
  readonly verify: boolean;
  readonly expireIn?: readonly PrefixExpiry[];
}

interface Job {
  readonly remote: RemoteDatabase;
  readonly target: ImportTarget;
  /** The path after which the position file is named. */
  readonly input: string;
  readonly options: UrlImportOptions;
}

interface Beginning {
  readonly from: RemotePosition;
  readonly url: Omit<UrlState, "permanent">;
}

const EMPTY_TARGET = "import into an empty target: a new --embedded store, or another --database";

/** @throws KvorumError of the source, of the target; data_mismatch — the target has other records */
export async function importFromUrl(
  context: CliContext,
  url: string,
  options: UrlImportOptions,
): Promise<CommandReport> {
  const { signal, timeout: timeoutMs, resume = false, verify, expireIn = [] } = options;
  const source = parseSource(url, environment.DENO_KV_ACCESS_TOKEN);
  const onRetry = (problem: string, pauseMs: number): void =>
    context.progress.show(`retrying in ${formatExactMs(pauseMs)}: ${problem}`);
  try {
    // First, so that a wrong URL, token or prefix creates no store.
    const remote = await RemoteDatabase.connect({ source, timeoutMs, signal, onRetry });
    const scans = verify ? "twice: to copy it, and to compare the copy. --no-verify skips the second scan" : "once";
    context.progress.clear();
    context.stderr.write(`The source may bill reads. This import reads every record ${scans}.\n`);
    // The first run has checked the prefixes, and their keys may have expired since.
    const unused = await findUnusedPrefixes(remote, resume ? [] : expireIn.map(({ prefix }) => prefix));
    if (unused.length > 0) {
      return reportUnusedPrefixes(unused);
    }
    return await withImportTarget(context, options, (target) => {
      const hash = createHash("sha256").update(JSON.stringify([source.url.href, target.id]));
      const input = join(context.directory, `kv-connect-${hash.digest("hex").slice(0, 12)}`);
      return copyAndCompare(context, { remote, target, input, options });
    });
  } catch (error) {
    if (signal.aborted && !(error instanceof KvorumError)) {
      return reportInterruption(0, { isResumable: resume });
    }
    throw error;
  }
}

async function copyAndCompare(context: CliContext, job: Job): Promise<CommandReport> {
  const { remote, target, input, options } = job;
  const { signal, resume = false, verify, expireIn = [] } = options;
  const { from, url } = await (resume ? readBeginning(job) : begin(job));
  const rules = expireIn.map(({ prefix, durationMs }) => ({ prefix, expireAtMs: url.startedAtMs + durationMs }));
  const copy = new RemoteImport(remote, rules, from);
  if (resume && !(await copy.canResume(target.access, target.state?.lastCommit ?? "", signal))) {
    const text = "cannot resume: the target has other records than the import wrote, or the source has changed since";
    throw new KvorumError("data_mismatch", text, { remedy: EMPTY_TARGET });
  }
  const writer = new PositionWriter(input, (file) => warnOfLostPosition(context, file));
  const positionAt = ({ permanent, ...position }: RemotePosition): ReturnType<typeof createPosition> =>
    createPosition({ ...target.id, ...position, url: { ...url, permanent } });
  // Before the first write, since a target that has records is refused without a position.
  await writer.note({ ...positionAt(from), target: target.state });
  try {
    const writing = { target, signal, onProgress: createProgress(context, "imported") };
    const written = await writeInput({ records: copy.records(), memory: { writer, positionAt } }, writing);
    const differences = verify && !signal.aborted ? await scanAgain(context, job, copy) : null;
    if (signal.aborted) {
      return reportInterruption(written, { isResumable: writer.isKept });
    }
    await writer.remove();
    const earlier = from.records > 0 ? `, and ${from.records} before the interruption` : "";
    return reportFindings(differences === null, [
      { fields: { records: written }, text: `${counted(written, "record")} imported${earlier}\n` },
      describeExpiry(context, copy),
      { fields: { queueMessages: null }, text: "KV Connect cannot read queues: any messages stay in the source\n" },
      describeOrder(target),
      describeScan(differences, verify),
    ]);
  } catch (error) {
    if (target.state?.lastCommit === undefined && !isResumable(error)) {
      await writer.remove();
    }
    throw isResumable(error) && writer.isKept ? withResumeAdvice(KvorumError.from(error)) : error;
  }
}

/** @throws KvorumError data_mismatch — the target has records */
async function begin({ remote, target, options }: Job): Promise<Beginning> {
  if (!(await target.inspect()).wasEmpty) {
    const text = "--from-deno: the target already has records, which would stay even if the source has deleted them";
    throw new KvorumError("data_mismatch", text, {
      remedy: `${EMPTY_TARGET}; to continue an interrupted import, add --resume`,
    });
  }
  const url = { databaseId: remote.databaseId, startedAtMs: Date.now(), expireIn: expiryWordsOf(options) };
  return { from: { after: "", records: 0, permanent: 0 }, url };
}

/** @throws KvorumError invalid_argument — there is nothing to resume, or it is another import */
async function readBeginning({ remote, target, input, options }: Job): Promise<Beginning> {
  const { after = "", records, url, target: state } = mustReadPosition(input, target.id);
  if (url?.databaseId !== remote.databaseId) {
    const text = "cannot resume: the URL leads to another database than when the import began";
    throw new KvorumError("invalid_argument", text, { remedy: EMPTY_TARGET });
  }
  if (!isDeepStrictEqual(url.expireIn, expiryWordsOf(options))) {
    const given = url.expireIn.map((word) => `--expire-in ${shellWord(word)}`).join(" ") || "--expire-in none";
    throw new KvorumError("invalid_argument", `cannot resume with other expiry times: the import began with ${given}`);
  }
  await target.continueFrom(state);
  return { from: { after, records, permanent: url.permanent }, url };
}

function expiryWordsOf({ expireIn = [] }: UrlImportOptions): string[] {
  return expireIn.map(({ prefix, durationMs }) => `${textOf(prefix)}=${formatDuration(durationMs)}`).sort();
}

/** As --expire-in takes it. */
function textOf(prefix: Key): string {
  return JSON.stringify(encodeJsonValue(prefix));
}

/** Null if they are equal, or the signal was aborted. */
async function scanAgain(context: CliContext, job: Job, copy: RemoteImport): Promise<Differences | null> {
  const { remote, target, options } = job;
  try {
    return await compareWithSource({
      remote,
      target: target.access,
      hasExpired: (key) => copy.hasExpired(key),
      highest: target.state?.highest ?? "",
      onProgress: createProgress(context, "compared"),
    });
  } catch (error) {
    if (options.signal.aborted) {
      return null;
    }
    const { code, message, remedy, cause } = KvorumError.from(error);
    throw new KvorumError(code, `${message}\nevery record was imported, but the second scan failed`, { remedy, cause });
  }
}

/** Whether time, a new token, a higher quota or free space can remove the cause. */
function isResumable(error: unknown): boolean {
  const { code } = KvorumError.from(error);
  return isTransient(code) || ["unauthenticated", "permission_denied", "disk_full"].includes(code);
}

function withResumeAdvice({ code, message, remedy, details, cause }: KvorumError): KvorumError {
  const advice = `${remedy}\nto continue, run the same command with --resume`;
  return new KvorumError(code, message, { remedy: advice, details, cause });
}

/** A transfer over the internet may take an hour, so a log gets lines too. */
function createProgress({ stderr, progress }: CliContext, verb: string): (records: number) => void {
  let shownAtMs = Number.NEGATIVE_INFINITY;
  return (records) => {
    if (stderr.isTty || performance.now() - shownAtMs >= IMPORT_LOG_INTERVAL_MS) {
      shownAtMs = performance.now();
      progress.show(`${counted(records, "record")} ${verb} so far`);
    }
  };
}

function reportUnusedPrefixes(prefixes: readonly Key[]): CommandReport {
  const text = `nothing was imported: no record of the source has the prefix ${prefixes.map((prefix) => formatKey(prefix)).join(" or ")}
  correct that --expire-in, or leave it out; a trial with --expire-in none lists the first key parts
`;
  return reportFindings(false, [{ fields: { records: 0, unusedPrefixes: prefixes.map(encodeJsonValue) }, text }]);
}

function describeExpiry({ paint }: CliContext, { prefixes }: RemoteImport): Finding {
  const columns = [
    { title: "first key part", align: "left" },
    { title: "records", align: "right" },
    { title: "expire", align: "right" },
    { title: "never expire", align: "right" },
  ] as const;
  const rows = prefixes.map(({ prefix, records, expiring }) => [
    nameOf(prefix),
    ...[records, expiring, records - expiring].map(String),
  ]);
  const text = rows.length === 0 ? "" : formatTable(columns, rows, paint);
  return { fields: { prefixes: prefixes.map(documentOf) }, text };
}

function describeScan(differences: Differences | null, verify: boolean): Finding {
  if (differences === null) {
    const text = verify
      ? "a second scan found the source unchanged, and the target equal to it\n"
      : "the second scan was skipped: if the source changed meanwhile, the copy is not a snapshot of it\n";
    return { fields: { verified: verify }, text };
  }
  const { prefixes, ...counts } = differences;
  const places = prefixes.map(({ prefix, records }) => `${records} in ${nameOf(prefix)}`).join(", ");
  const text = `the source has changed during the import, or another program wrote to the target
  ${counted(counts.changed, "record")} changed, ${counts.onlyInSource} only in the source, ${counts.onlyInTarget} only in the target: ${places}
  stop all writers, and ${EMPTY_TARGET}
`;
  const isMaybeExpiry = counts.changed + counts.onlyInSource === 0;
  const expiry =
    "  keys that expired in the source look the same: if only such prefixes are listed, you can keep the copy\n";
  const found = { ...counts, prefixes: prefixes.map(documentOf).map(({ prefix, records }) => ({ prefix, records })) };
  return { fields: { verified: false, differences: found }, text: text + (isMaybeExpiry ? expiry : "") };
}

function nameOf(prefix: PrefixCount["prefix"]): string {
  return prefix === null ? "(all others)" : excerpt(formatKey(prefix));
}

function documentOf(count: PrefixCount): Omit<PrefixCount, "prefix"> & { readonly prefix: unknown } {
  return { ...count, prefix: count.prefix === null ? null : encodeJsonValue(count.prefix) };
}
