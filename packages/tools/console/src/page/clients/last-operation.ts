// The operation of this page that a client's card and its path on the map show.
import type { ClientName } from "../../protocol/user-action.ts";
import type { ActionRecord } from "../model.ts";

export function lastOperationOf(records: readonly ActionRecord[], client: ClientName): ActionRecord | null {
  return (
    records.findLast(
      ({ act, isForeign }) => !isForeign && "client" in act && act.client === client && act.kind !== "listen",
    ) ?? null
  );
}
