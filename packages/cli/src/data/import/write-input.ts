// Writes an import's input to its target and saves the position, and words what every kind of import reports.
import { importRecords } from "@kvorum/backup";
import { counted, KvorumError } from "@kvorum/base";
import type { CliContext } from "../../frame/cli-context.ts";
import type { CommandReport } from "../../frame/run-command.ts";
import type { ImportInput } from "./import-input.ts";
import { type ImportTarget, NEW_STORE_REMEDY } from "./import-target.ts";

/** A part of a command's report. */
export interface Finding {
  readonly fields: object;
  readonly text: string;
}

export const NO_FINDING: Finding = { fields: {}, text: "" };

interface Writing {
  readonly target: ImportTarget;
  readonly signal: AbortSignal;
  /** Called with the records imported so far, also by earlier runs. */
  readonly onProgress: (records: number) => void;
}

/**
 * Ends early if the signal is aborted. The position stays saved.
 * @returns the number of records written
 * @throws KvorumError of the input or of a write
 */
export async function writeInput<Position extends { readonly records: number }>(
  { records: source, memory }: Pick<ImportInput<Position>, "records" | "memory">,
  { target, signal, onProgress }: Writing,
): Promise<number> {
  let written = 0;
  try {
    await importRecords(source, {
      ...target.access,
      signal,
      beforeWrite: (versionstamps) => target.beforeWrite(versionstamps),
      onWritten: async (records, position, commit) => {
        written += records;
        target.wrote(commit);
        onProgress(position.records);
        await memory?.writer.note({ ...memory.positionAt(position), target: target.state });
      },
    });
    return written;
  } catch (error) {
    throw error instanceof KvorumError && written > 0 ? withRecordsWritten(error, written) : error;
  } finally {
    await memory?.writer.settle();
  }
}

/** An import is not atomic, and the bare error would read as if the whole input had been rejected. */
function withRecordsWritten({ code, message, remedy, details, cause }: KvorumError, records: number): KvorumError {
  return new KvorumError(code, `${message}\n${counted(records, "record")} imported before this error`, {
    remedy,
    details: { ...details, records },
    cause,
  });
}

export function warnOfLostPosition(context: CliContext, positionFile: string): void {
  const text = `${positionFile} cannot be written: the import continues, but cannot be resumed`;
  context.stderr.write(`${context.errorPaint.warning(`kvorum: ${text}`)}\n`);
}

export function reportInterruption(records: number, { isResumable }: { readonly isResumable: boolean }): CommandReport {
  const text = `interrupted after ${counted(records, "record")}${isResumable ? "; continue with --resume" : ""}\n`;
  return { document: { ok: false, records }, text, exitCode: 1 };
}

export function reportFindings(ok: boolean, findings: readonly Finding[]): CommandReport {
  return {
    document: Object.assign({ ok }, ...findings.map(({ fields }) => fields)),
    text: findings.map(({ text }) => text).join(""),
    exitCode: ok ? 0 : 1,
  };
}

export function describeOrder({ outOfOrder }: ImportTarget): Finding {
  if (outOfOrder === undefined) {
    return NO_FINDING;
  }
  const text = `warning: the target's versionstamps continue after ${outOfOrder.target}, and the source's reach ${outOfOrder.source}
  new writes will seem older than any versionstamps that the application has stored
  to avoid that, ${NEW_STORE_REMEDY}
`;
  return { fields: { outOfOrder }, text };
}
