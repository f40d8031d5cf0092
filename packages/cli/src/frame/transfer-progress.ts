// Shows the record count of an export or import, only to an interactive user.

import { createProgressLine } from "../output/progress-line.ts";
import type { CliContext } from "./cli-context.ts";

export interface TransferProgress {
  /** @param fraction the fraction completed; null while unknown */
  show(records: number, fraction?: number | null): void;
  clear(): void;
}

const SILENT: TransferProgress = { show: () => {}, clear: () => {} };

export function createTransferProgress({ stderr, errorPaint }: CliContext, verb: string): TransferProgress {
  if (!stderr.isTty) {
    return SILENT;
  }
  const line = createProgressLine(stderr, errorPaint);
  return {
    show: (records, fraction = null) => line.show(`${records} records ${verb}`, fraction),
    clear: () => line.clear(),
  };
}
