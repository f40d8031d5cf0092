// Shows the record count of an export, import or backup, only to an interactive user.
import type { CliContext } from "./cli-context.ts";

/** @param fraction the fraction completed; null while unknown */
export function showTransfer(
  { stderr, progress }: CliContext,
  verb: string,
  records: number,
  fraction: number | null = null,
): void {
  if (stderr.isTty) {
    progress.show(`${records} records ${verb}`, fraction);
  }
}
