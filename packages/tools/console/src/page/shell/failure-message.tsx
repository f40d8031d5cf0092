// A failure as one sentence, with its details behind a click.
import type { Failure } from "../../protocol/update.ts";
import { failureText } from "../labels/failure-text.ts";

export function FailureMessage({ failure }: { readonly failure: Failure }) {
  const { sentence, details } = failureText(failure);
  return details === null ? (
    <p>{sentence}</p>
  ) : (
    <details class="failure">
      <summary>{sentence}</summary>
      <p>{details}</p>
    </details>
  );
}
