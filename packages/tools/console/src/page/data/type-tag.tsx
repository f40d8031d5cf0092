// The type of a stored value.
import { UNDECODABLE } from "../../protocol/api.ts";

export function TypeTag({ type }: { readonly type: string }) {
  return <span class={type === UNDECODABLE ? "tag danger" : "tag"}>{type}</span>;
}
