// A titled card whose content scrolls, and the error message that may head it.
import type { ComponentChildren } from "preact";
import type { Failure } from "../../protocol/update.ts";
import { FailureMessage } from "./failure-message.tsx";

interface PaneProps {
  /** The accessible name, and the default title. */
  readonly name: string;
  readonly title?: string | undefined;
  /** Shown beside the title. */
  readonly header?: ComponentChildren;
  readonly error?: Failure | undefined;
  readonly children: ComponentChildren;
}

export function Pane({ name, title = name, header, error, children }: PaneProps) {
  return (
    <section class="pane" aria-label={name}>
      <header>
        <h2 title={title}>{title}</h2>
        {header}
      </header>
      <Alert failure={error} />
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it */}
      <div class="pane-body" tabIndex={0}>
        {children}
      </div>
    </section>
  );
}

export function Alert({ failure }: { readonly failure: Failure | undefined }) {
  return failure === undefined ? null : (
    <div class="alert" role="alert">
      <FailureMessage failure={failure} />
    </div>
  );
}
