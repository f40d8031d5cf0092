// The metric under which a read is recorded: that of its requested level.

import type { OperationKind } from "../recording/operation-kind.ts";
import type { Level } from "./consistency-schema.ts";

export const READ_KIND = {
  strong: "strongRead",
  session: "sessionRead",
  bounded: "boundedRead",
  eventual: "eventualRead",
} as const satisfies Record<Level, OperationKind>;
